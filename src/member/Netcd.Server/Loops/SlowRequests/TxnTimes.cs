using Netcd.State.Machine.KeyValues;
using Netcd.State.Machine.Requests;

namespace Netcd.Server.Loops.SlowRequests;

/// <summary>
/// Records when the steps of a transaction ended, for its trace if it turns out to be slow: the comparisons, the
/// checks, then each operation. Small transactions are not measured, because reading the clock is a noticeable part of
/// one, and their steps are not what makes them slow.
/// </summary>
internal sealed class TxnTimes(TimeProvider time) : ITxnSteps
{
    // From this size on, it is worth reading the clock: about 50 us of work.
    private const int MeasuredBytesMin = 2 * 1024;
    private const int MeasuredOperationsMin = 16;

    // Maximum number of steps in a line.
    private const int StepsMax = 256;

    private readonly List<long> _ends = [];
    private IReadOnlyList<bool> _path = [];
    private bool _isOn;

    public void Begin(in TxnRequestView request, IReadOnlyList<bool> path)
    {
        _ends.Clear();
        _path = path;
        _isOn = request.Message.Length >= MeasuredBytesMin
            || request.SuccessCount + request.FailureCount + request.CompareCount >= MeasuredOperationsMin
            || HasRange(request.Success)
            || HasRange(request.Failure);
    }

    public void Mark()
    {
        if (_isOn && _ends.Count < StepsMax)
        {
            _ends.Add(time.GetTimestamp());
        }
    }

    /// <summary>Returns the steps of the last transaction.</summary>
    internal List<TraceStep> StepsOf(in TxnRequestView request)
    {
        var steps = new List<TraceStep>(_ends.Count);
        if (_isOn && _ends.Count >= 2)
        {
            steps.Add(new TraceStep("compare", _ends[0]));
            steps.Add(new TraceStep("check requests", _ends[1]));
            var position = 0;
            AddOperations(request, steps, ref position);
        }

        return steps;
    }

    /// <summary>Returns the number of answers of the last transaction.</summary>
    internal int ResponsesOf(in TxnRequestView request) =>
        _path.Count > 0 && _path[0] ? request.SuccessCount : request.FailureCount;

    /// <summary>Whether it has put a key, including puts in nested transactions.</summary>
    internal bool HasPut(in TxnRequestView request)
    {
        var position = 0;
        return _path.Count > 0 && HasPut(request, ref position);
    }

    private bool HasPut(in TxnRequestView txn, ref int position)
    {
        foreach (var message in txn.Branch(_path[position++]))
        {
            var operation = RequestOpView.Parse(message);
            if (operation.Kind == RequestOpKind.Put
                || (operation.Kind == RequestOpKind.Txn
                    && HasPut(TxnRequestView.Parse(operation.Message), ref position)))
            {
                return true;
            }
        }

        return false;
    }

    private void AddOperations(in TxnRequestView txn, List<TraceStep> steps, ref int position)
    {
        foreach (var message in txn.Branch(_path[position++]))
        {
            var operation = RequestOpView.Parse(message);
            if (operation.Kind == RequestOpKind.Txn)
            {
                AddOperations(TxnRequestView.Parse(operation.Message), steps, ref position);
            }
            else if (operation.Kind != RequestOpKind.None && steps.Count < _ends.Count)
            {
                steps.Add(StepOf(operation, _ends[steps.Count]));
            }
        }
    }

    private static TraceStep StepOf(in RequestOpView operation, long end)
    {
        switch (operation.Kind)
        {
            case RequestOpKind.Range:
                var range = RangeRequestView.Parse(operation.Message);
                return new TraceStep(
                    "range keys from bolt db",
                    end,
                    $"{{req_type:range; range_begin:{KeyText.Of(range.Key)}; "
                    + $"range_end:{KeyText.Of(range.RangeEnd)}; }}");
            case RequestOpKind.Put:
                var put = PutRequestView.Parse(operation.Message);
                return new TraceStep(
                    "store kv pair into bolt db",
                    end,
                    $"{{req_type:put; key:{KeyText.Of(put.Key)}; req_size:{operation.Message.Length}; }}");
            default:
                var deletion = DeleteRangeRequestView.Parse(operation.Message);
                return new TraceStep(
                    "delete keys",
                    end,
                    $"{{req_type:delete_range; range_begin:{KeyText.Of(deletion.Key)}; "
                    + $"range_end:{KeyText.Of(deletion.RangeEnd)}; }}");
        }
    }

    private static bool HasRange(RepeatedMessages operations)
    {
        foreach (var message in operations)
        {
            var operation = RequestOpView.Parse(message);
            if ((operation.Kind == RequestOpKind.Range
                    && !RangeRequestView.Parse(operation.Message).RangeEnd.IsEmpty)
                || (operation.Kind == RequestOpKind.DeleteRange
                    && !DeleteRangeRequestView.Parse(operation.Message).RangeEnd.IsEmpty))
            {
                return true;
            }
        }

        return false;
    }
}
