using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace Netcd.Native.Tls;

/// <summary>
/// Functions of OpenSSL that exist from 1.1.1 on, under their own names, each of which has a manual page. The library
/// is the one that .NET has loaded, so the handles of .NET's keys are valid here.
/// </summary>
internal static unsafe partial class LibSsl
{
    internal const string Library = "libssl";

    static LibSsl() => OpenSslResolver.Register();

    /// <summary>Empties this thread's queue of errors, and returns the reason of the first one.</summary>
    internal static string TakeError()
    {
        var reason = Marshal.PtrToStringUTF8(ERR_reason_error_string(ERR_get_error()));
        ERR_clear_error();
        return reason ?? "unknown error in OpenSSL";
    }

    // The first hexadecimal digit of the version is the major number.
    internal static string FileName() => !OperatingSystem.IsLinux() ? throw new PlatformNotSupportedException()
        : (SafeEvpPKeyHandle.OpenSslVersion >> 28) is >= 3 and var major ? $"libssl.so.{major}"
        : "libssl.so.1.1";

#pragma warning disable IDE1006 // The names are OpenSSL's.
    [LibraryImport(Library)]
    internal static partial void ERR_clear_error();

    [LibraryImport(Library)]
    internal static partial nuint ERR_get_error();

    [LibraryImport(Library)]
    internal static partial nint ERR_reason_error_string(nuint error);

    [LibraryImport(Library)]
    internal static partial nint TLS_method();

    [LibraryImport(Library)]
    internal static partial nint SSL_CTX_new(nint method);

    [LibraryImport(Library)]
    internal static partial void SSL_CTX_free(nint context);

    [LibraryImport(Library)]
    internal static partial nint SSL_CTX_ctrl(TlsContext context, int command, nint number, nint pointer);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    internal static partial nint SSL_CTX_ctrl(TlsContext context, int command, nint number, string text);

    [LibraryImport(Library)]
    internal static partial delegate* unmanaged<nint, nint, int, int, int, nint, nint, int>
        SSL_CTX_get_security_callback(TlsContext context);

    [LibraryImport(Library)]
    internal static partial void SSL_CTX_set_security_callback(
        TlsContext context, delegate* unmanaged<nint, nint, int, int, int, nint, nint, int> callback);

    [LibraryImport(Library)]
    internal static partial ulong SSL_CTX_set_options(TlsContext context, ulong options);

    [LibraryImport(Library)]
    internal static partial int SSL_CTX_set_num_tickets(TlsContext context, nuint count);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    internal static partial int SSL_CTX_set_cipher_list(TlsContext context, string names);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    internal static partial int SSL_CTX_set_ciphersuites(TlsContext context, string names);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    internal static partial nint OPENSSL_cipher_name(string standardName);

    [LibraryImport(Library)]
    internal static partial int SSL_CTX_use_certificate(TlsContext context, nint certificate);

    [LibraryImport(Library)]
    internal static partial int SSL_CTX_use_PrivateKey(TlsContext context, SafeHandle key);

    [LibraryImport(Library)]
    internal static partial void SSL_CTX_set_client_CA_list(TlsContext context, nint names);

    [LibraryImport(Library)]
    internal static partial void SSL_CTX_set_verify(TlsContext context, int mode, nint callback);

    [LibraryImport(Library)]
    internal static partial void SSL_CTX_set_cert_verify_callback(
        TlsContext context, delegate* unmanaged<nint, nint, int> callback, nint argument);

    [LibraryImport(Library)]
    internal static partial void SSL_CTX_set_alpn_select_cb(
        TlsContext context, delegate* unmanaged<nint, byte**, byte*, byte*, uint, nint, int> callback, nint argument);

    [LibraryImport(Library)]
    internal static partial void SSL_CTX_set_client_hello_cb(
        TlsContext context, delegate* unmanaged<nint, int*, nint, int> callback, nint argument);

    [LibraryImport(Library)]
    internal static partial int SSL_client_hello_get0_ext(nint session, uint type, out byte* bytes, out nuint length);

    [LibraryImport(Library)]
    internal static partial int SSL_get_security_level(nint session);

    [LibraryImport(Library)]
    internal static partial nint X509_STORE_CTX_get0_untrusted(nint store);

    [LibraryImport(Library)]
    internal static partial void X509_STORE_CTX_set_error(nint store, int error);

    [LibraryImport(Library)]
    internal static partial int OPENSSL_sk_num(nint stack);

    [LibraryImport(Library)]
    internal static partial nint OPENSSL_sk_value(nint stack, int index);

    [LibraryImport(Library)]
    internal static partial nint OPENSSL_sk_new_null();

    [LibraryImport(Library)]
    internal static partial int OPENSSL_sk_push(nint stack, nint value);

    [LibraryImport(Library)]
    internal static partial nint d2i_X509_NAME(nint reused, byte** source, nint length);

    [LibraryImport(Library)]
    internal static partial nint d2i_X509(nint reused, byte** source, nint length);

    [LibraryImport(Library)]
    internal static partial void X509_free(nint certificate);

    [LibraryImport(Library)]
    internal static partial int i2d_X509(nint certificate, byte** destination);

    [LibraryImport(Library)]
    internal static partial nint SSL_new(TlsContext context);

    [LibraryImport(Library)]
    internal static partial void SSL_free(nint session);

    [LibraryImport(Library)]
    internal static partial void SSL_set_bio(nint session, nint input, nint output);

    [LibraryImport(Library)]
    internal static partial void SSL_set_msg_callback(
        nint session, delegate* unmanaged<int, int, int, byte*, nuint, nint, nint, void> callback);

    [LibraryImport(Library)]
    internal static partial int SSL_accept(nint session);

    [LibraryImport(Library)]
    internal static partial int SSL_connect(nint session);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    internal static partial nint SSL_ctrl(nint session, int command, nint number, string text);

    [LibraryImport(Library)]
    internal static partial int SSL_set_alpn_protos(nint session, ReadOnlySpan<byte> names, uint length);

    [LibraryImport(Library)]
    internal static partial int SSL_read(nint session, Span<byte> buffer, int length);

    [LibraryImport(Library)]
    internal static partial int SSL_write(nint session, ReadOnlySpan<byte> bytes, int length);

    [LibraryImport(Library)]
    internal static partial int SSL_shutdown(nint session);

    [LibraryImport(Library)]
    internal static partial int SSL_get_shutdown(nint session);

    [LibraryImport(Library)]
    internal static partial int SSL_version(nint session);

    [LibraryImport(Library)]
    internal static partial nint SSL_get_servername(nint session, int type);

    [LibraryImport(Library)]
    internal static partial void SSL_get0_alpn_selected(nint session, out byte* name, out uint length);

    [LibraryImport(Library)]
    internal static partial nint SSL_get_current_cipher(nint session);

    [LibraryImport(Library)]
    internal static partial ushort SSL_CIPHER_get_protocol_id(nint cipher);

    [LibraryImport(Library)]
    internal static partial nint BIO_meth_new(int type, nint name);

    [LibraryImport(Library)]
    internal static partial int BIO_meth_set_read(nint method, delegate* unmanaged<nint, byte*, int, int> callback);

    [LibraryImport(Library)]
    internal static partial int BIO_meth_set_write(nint method, delegate* unmanaged<nint, byte*, int, int> callback);

    [LibraryImport(Library)]
    internal static partial int BIO_meth_set_ctrl(
        nint method, delegate* unmanaged<nint, int, nint, nint, nint> callback);

    [LibraryImport(Library)]
    internal static partial nint BIO_new(nint method);

    [LibraryImport(Library)]
    internal static partial void BIO_set_init(nint bio, int isReady);

    [LibraryImport(Library)]
    internal static partial void BIO_set_flags(nint bio, int flags);
#pragma warning restore IDE1006
}
