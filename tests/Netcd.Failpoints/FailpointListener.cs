using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Netcd.Failpoints;

/// <summary>
/// gofail's HTTP interface, with one request for each connection. It has its own threads, so that it answers even if
/// those of the server sleep at failpoints.
/// </summary>
internal sealed class FailpointListener(FailpointTable table, IReadOnlyList<string> listed)
{
    private const string LengthHeader = "Content-Length:";
    private const string CountSuffix = "/count";

    /// <param name="address">An IP address or <c>localhost</c>, and a port.</param>
    public void Start(string address)
    {
        var listener = new TcpListener(
            IPEndPoint.Parse(address.Replace("localhost:", "127.0.0.1:", StringComparison.Ordinal)));
        listener.Start();
        OnThread(() =>
        {
            while (true)
            {
                var client = listener.AcceptTcpClient();
                OnThread(() => Serve(client));
            }
        });
    }

    private static void OnThread(ThreadStart work) => new Thread(work) { IsBackground = true }.Start();

    private static (string Method, string Path, string Body) Read(StreamReader reader)
    {
        if (reader.ReadLine()?.Split(' ') is not [var method, ['/', .. var path], _])
        {
            throw new IOException("not an HTTP request");
        }

        ushort length = 0;
        while (reader.ReadLine() is { Length: > 0 } header)
        {
            if (header.StartsWith(LengthHeader, StringComparison.OrdinalIgnoreCase)
                && !ushort.TryParse(header.AsSpan(LengthHeader.Length), out length))
            {
                throw new IOException("the request is too long");
            }
        }

        var body = new char[length];
        return (method, path, length == 0 ? "" : new string(body, 0, reader.ReadBlock(body)));
    }

    private void Serve(TcpClient client)
    {
        try
        {
            using var reader = new StreamReader(client.GetStream(), Encoding.Latin1);
            var (method, path, body) = Read(reader);
            lock (table.PanicGate)
            {
                var (status, text) = Answer(method, path, body);
                reader.BaseStream.Write(Encoding.Latin1.GetBytes(
                    $"HTTP/1.1 {(int)status} {status}\r\n{LengthHeader} {text.Length}\r\nConnection: close\r\n\r\n{text}"));
            }
        }
        catch (Exception problem) when (problem is IOException or InvalidOperationException)
        {
            // The client is gone, or does not speak HTTP.
        }
        finally
        {
            client.Dispose();
        }
    }

    private (HttpStatusCode Status, string Text) Answer(string method, string path, string body) => method switch
    {
        "GET" when path.Length == 0 =>
            (HttpStatusCode.OK, string.Concat(listed.Select(name => $"{name}={table.Find(name)?.Text}\n"))),
        "GET" when path.EndsWith(CountSuffix, StringComparison.Ordinal) => Count(path[..^CountSuffix.Length]),
        "GET" => table.Find(path) is { } setting ? (HttpStatusCode.OK, setting.Text + "\n") : NotSet(HttpStatusCode.NotFound),
        "PUT" => Put(path, body),
        "DELETE" => table.Clear(path) ? (HttpStatusCode.NoContent, "") : NotSet(HttpStatusCode.BadRequest),
        _ => (HttpStatusCode.MethodNotAllowed, "use GET, PUT or DELETE\n"),
    };

    private static (HttpStatusCode, string) NotSet(HttpStatusCode status) => (status, "the failpoint is not set\n");

    // Like gofail, it answers 500 for a failpoint that exists but is not set.
    private (HttpStatusCode, string) Count(string name) => table.Find(name) is { } setting
        ? (HttpStatusCode.OK, setting.Count.ToString(CultureInfo.InvariantCulture))
        : NotSet(FailpointNames.All.Contains(name) ? HttpStatusCode.InternalServerError : HttpStatusCode.NotFound);

    private (HttpStatusCode, string) Put(string path, string body)
    {
        try
        {
            if (path == "failpoints")
            {
                table.SetAll(body);
            }
            else
            {
                table.Set(path, body);
            }

            return (HttpStatusCode.NoContent, "");
        }
        catch (FormatException problem)
        {
            return (HttpStatusCode.BadRequest, problem.Message + "\n");
        }
    }
}
