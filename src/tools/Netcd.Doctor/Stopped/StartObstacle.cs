namespace Netcd.Doctor.Stopped;

/// <param name="Kind">The class of the problem.</param>
/// <param name="Message">The error. If the start refuses the data, these are its own words.</param>
public sealed record StartObstacle(ObstacleKind Kind, string Message);
