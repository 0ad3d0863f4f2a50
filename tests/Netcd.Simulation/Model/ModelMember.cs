namespace Netcd.Simulation.Model;

/// <param name="Id">The id.</param>
/// <param name="PeerUrl">Simulated members have one.</param>
/// <param name="Name">Empty until it has started.</param>
/// <param name="IsVoter">What Raft takes it for.</param>
/// <param name="IsListedLearner">What lists say. netcd lists a second learner as such only with a second entry.</param>
internal sealed record ModelMember(ulong Id, string PeerUrl, string Name, bool IsVoter, bool IsListedLearner);
