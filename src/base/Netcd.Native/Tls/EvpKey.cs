using Microsoft.Win32.SafeHandles;

namespace Netcd.Native.Tls;

/// <summary>A handle to a key in OpenSSL.</summary>
public sealed class EvpKey() : SafeHandleZeroOrMinusOneIsInvalid(ownsHandle: true)
{
    public EvpKey(nint key)
        : this() => SetHandle(key);

    protected override bool ReleaseHandle()
    {
        Evp.EVP_PKEY_free(handle);
        return true;
    }
}
