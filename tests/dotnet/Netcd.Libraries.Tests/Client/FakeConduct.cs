namespace Netcd.Client.Tests;

/// <summary>How a <see cref="FakeMember"/> treats its clients.</summary>
internal enum FakeConduct
{
    /// <summary>Answers every call.</summary>
    Serves,

    /// <summary>Accepts connections and sends nothing, like a member that is stopped.</summary>
    Hangs,

    /// <summary>Greets, and then answers neither calls nor pings, like a machine that has lost its power.</summary>
    GoesSilent,

    /// <summary>Accepts connections and closes them, like a load balancer without a member behind it.</summary>
    Closes,

    /// <summary>
    /// Answers the client's preface with an HTTP/1.1 page, like a server that does not support HTTP/2.
    /// </summary>
    SpeaksHttp1,

    /// <summary>Closes each connection at its first call, like a load balancer that sheds load.</summary>
    Drains,

    /// <summary>Accepts a call, announces that it stops, and closes the connection without an answer.</summary>
    StopsDuringCall,

    /// <summary>Accepts a call, and resets its stream with NO_ERROR.</summary>
    ResetsCall,

    /// <summary>Is a load balancer whose own time limit ends the first calls.</summary>
    TimesOutAtFirst,

    /// <summary>Resets connections as soon as it has accepted them.</summary>
    ResetsConnections,

    /// <summary>Rejects every call, like a learner.</summary>
    IsLearner,

    /// <summary>Ends the first calls with the words of a member without a leader, which any Go proxy uses.</summary>
    FindsItsLeader,

    /// <summary>Acts like a load balancer that has no member at first, and returns a page of its own.</summary>
    FindsAMember,

    /// <summary>Is a load balancer that restarts: the first calls are canceled.</summary>
    CancelsAtFirst,

    /// <summary>Rejects every stream with the error code that some releases use for learners.</summary>
    RefusesStreams,
}
