namespace Netcd.Doctor.Observed;

/// <summary>Why a question got no answer. Saved observations hold these names, so they must not change.</summary>
public enum FailureKind
{
    Other,

    /// <summary>There was no answer until the deadline.</summary>
    Silent,

    /// <summary>Nothing listens on the port.</summary>
    Refused,

    /// <summary>The name is unknown, or there is no route to the host.</summary>
    NoRoute,

    /// <summary>The endpoint is not a valid address.</summary>
    Malformed,

    /// <summary>The server needs a login, or the user lacks a permission.</summary>
    Denied,

    /// <summary>The observer does not trust the server's certificate.</summary>
    ServerCertificate,

    /// <summary>The server does not accept the observer's certificate.</summary>
    ClientCertificate,

    /// <summary>The server uses TLS, but the endpoint does not.</summary>
    NeedsTls,

    /// <summary>The endpoint uses TLS, but the server does not.</summary>
    HasNoTls,

    /// <summary>Another program answers.</summary>
    NotEtcd,

    /// <summary>etcd answers, but on its port for peers or for metrics.</summary>
    WrongPort,

    /// <summary>The question was not asked, because it would burden the cluster.</summary>
    TooCostly,

    /// <summary>The member has found damage in its database.</summary>
    Damaged,

    /// <summary>The question was sent too shortly before the deadline for its silence to mean anything.</summary>
    AskedLate,
}
