using Microsoft.Extensions.Configuration;
using Netcd.Client;
using Netcd.Client.Endpoints;

namespace Netcd.Extensions.Configuration;

/// <summary>Holds the settings that its current <see cref="PrefixReader"/> has delivered.</summary>
internal sealed class EtcdConfigurationProvider(EtcdConfigurationSource source) : ConfigurationProvider, IDisposable
{
    // Guards the fields and the replacement of Data. It is not held while listeners run, because they may call Load.
    private readonly Lock _lock = new();
    private PrefixReader? _reader;
    private bool _isDisposed;

    /// <summary>Reads all keys with a new reader. If that throws, the previous reader continues.</summary>
    public override void Load()
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            var reader = new PrefixReader(source, Update, Report);
            foreach (var warning in reader.Warnings)
            {
                Report(new InvalidOperationException(warning));
            }

            SettingKeys? keys = null;
            try
            {
                // IConfigurationProvider has no asynchronous way to load.
                keys = reader.ListAsync().GetAwaiter().GetResult();
                Data = keys.ToSettings();
            }
            catch (EtcdException problem) when (source.Optional)
            {
                Report(problem);
            }
            catch (Exception problem)
            {
                reader.Dispose();
                throw new InvalidOperationException($"Cannot read the settings of {this}: {problem.Message}", problem);
            }

            _reader?.Dispose();
            if (source.ReloadOnChange)
            {
                _reader = reader;
                reader.Follow(keys);
            }
            else
            {
                reader.Dispose();
            }
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            _reader?.Dispose();
            _reader = null;
        }
    }

    public override string ToString() =>
        $"'{source.Prefix}' in etcd at {string.Join(',', source.Client.Endpoints.Select(ShownEndpoint.Of))}";

    private void Update(PrefixReader reader, SettingKeys keys)
    {
        var settings = keys.ToSettings();
        lock (_lock)
        {
            if (reader != _reader || (settings.Count == Data.Count && settings.All(Data.Contains)))
            {
                return;
            }

            Data = settings;
        }

        try
        {
            OnReload();
        }
        catch (AggregateException problem)
        {
            // A listener has rejected a value. It must still receive the correction.
            Report(problem);
        }
    }

    private void Report(Exception problem)
    {
        try
        {
            source.OnError?.Invoke(problem);
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            // There is no other place to report this, and reloading must continue.
        }
    }
}
