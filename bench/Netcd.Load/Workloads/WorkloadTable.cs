using System.Globalization;
using Google.Protobuf;
using Netcd.Base;
using Netcd.Proto.EtcdServer;

namespace Netcd.Load.Workloads;

/// <summary>
/// Finds workloads by name. Keys and values depend only on the request's number, so runs are repeatable.
/// </summary>
internal static class WorkloadTable
{
    private const string KvPut = "/etcdserverpb.KV/Put";
    private const string KvRange = "/etcdserverpb.KV/Range";
    private const string KvTxn = "/etcdserverpb.KV/Txn";

    public static LoadRequests Find(string name, LoadOptions options) => name switch
    {
        "put" => Put(options),
        "range" => Range(options),
        "list" => List(options),
        "txn-put" => TxnPut(options),
        "fill" => Fill(options),
        _ => throw new LoadException($"unknown workload: {name} (--help lists them)"),
    };

    /// <summary>
    /// Returns a key with the request's number, padded with zeros to the given length, after the prefix if any.
    /// </summary>
    public static ByteString Key(LoadOptions options, int number)
    {
        var prefix = options.Text("prefix", "");
        var place = (uint)(number % options.KeySpace);
        if (options.Has("folders"))
        {
            // An odd factor gives each number another product.
            prefix += $"folder{place % options.Positive("folders", 1)}/";
            place = unchecked(place * 2654435761);
        }

        var digits = place.ToString(CultureInfo.InvariantCulture);
        return ByteString.CopyFromUtf8(
            prefix + digits.PadLeft(Math.Max(digits.Length, options.KeyBytes - prefix.Length), '0'));
    }

    private static LoadRequests Put(LoadOptions options)
    {
        var value = options.Has("varied") ? null : Value(options);
        var first = options.Number("first", 0);
        return new LoadRequests(
            KvPut,
            number => new PutRequest { Key = Key(options, first + number), Value = value ?? Varied(options, number) }
                .ToByteArray());
    }

    private static LoadRequests Range(LoadOptions options)
    {
        var request = new RangeRequest { Key = ByteString.CopyFromUtf8(options.Text("key", "foo")) }.ToByteArray();
        return new LoadRequests(KvRange, _ => request);
    }

    private static LoadRequests List(LoadOptions options)
    {
        var prefix = ByteString.CopyFromUtf8(options.Text("prefix", "\0"));
        var end = prefix.ToByteArray();
        end[^1]++;
        var request = new RangeRequest
        {
            Key = prefix,
            RangeEnd = ByteString.CopyFrom(end),
            Limit = options.Number("limit", 0),
            KeysOnly = options.Has("keys-only"),
        }.ToByteArray();
        return new LoadRequests(KvRange, _ => request);
    }

    // Like the API server when it updates an object: write only if nobody else did in the meantime, otherwise read it.
    private static LoadRequests TxnPut(LoadOptions options)
    {
        var value = Value(options);
        return new LoadRequests(
            KvTxn,
            number =>
            {
                var key = Key(options, number);
                var txn = new TxnRequest();
                txn.Compare.Add(
                    new Compare
                    {
                        Key = key,
                        Target = Compare.Types.CompareTarget.Mod,
                        Result = Compare.Types.CompareResult.NotEqual,
                        ModRevision = -1,
                    });
                txn.Success.Add(new RequestOp { RequestPut = new PutRequest { Key = key, Value = value } });
                txn.Failure.Add(new RequestOp { RequestRange = new RangeRequest { Key = key } });
                return txn.ToByteArray();
            });
    }

    /// <summary>Writes 100 keys per transaction, which creates many keys quickly.</summary>
    private static LoadRequests Fill(LoadOptions options)
    {
        var value = Value(options);
        var puts = options.Number("txn-ops", 100);
        return new LoadRequests(
            KvTxn,
            number =>
            {
                var txn = new TxnRequest();
                for (var i = 0; i < puts; i++)
                {
                    txn.Success.Add(
                        new RequestOp
                        {
                            RequestPut = new PutRequest { Key = Key(options, (number * puts) + i), Value = value },
                        });
                }

                return txn.ToByteArray();
            });
    }

    // A value of its own for each request, which compresses to about a quarter.
    private static ByteString Varied(LoadOptions options, int number)
    {
        const int PieceBytes = 64;
        var value = new byte[options.ValueBytes];
        new Prng(1).Fill(value);
        var random = new Prng((ulong)number + 2);
        for (var start = 0; start < value.Length; start += PieceBytes)
        {
            random.Fill(value.AsSpan(start, Math.Min(PieceBytes / 4, value.Length - start)));
        }

        return ByteString.CopyFrom(value);
    }

    private static ByteString Value(LoadOptions options)
    {
        var value = new byte[options.ValueBytes];
        new Prng(1).Fill(value);
        return ByteString.CopyFrom(value);
    }
}
