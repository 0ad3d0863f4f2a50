namespace Netcd.TestKit;

/// <summary>Answers a request, with or without the help of the usual server.</summary>
public delegate S3Answer S3Rule(S3Request request, Func<S3Request, S3Answer> serve);
