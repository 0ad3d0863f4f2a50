using System.Runtime.InteropServices;

namespace Netcd.Native.Tls;

/// <summary>Tells the runtime which files OpenSSL's libraries are in. An assembly can have only one resolver.</summary>
internal static class OpenSslResolver
{
    private static readonly Lazy<bool> Registration = new(() =>
    {
        NativeLibrary.SetDllImportResolver(typeof(OpenSslResolver).Assembly, static (name, _, _) => name switch
        {
            LibSsl.Library => NativeLibrary.Load(LibSsl.FileName()),
            Evp.Library => Evp.Handle,
            _ => 0,
        });
        return true;
    });

    /// <summary>Call this before the first call into either library.</summary>
    public static void Register() => _ = Registration.Value;
}
