using Netcd.Conformance.Trust.Certificates;

namespace Netcd.Conformance.Trust.Generator;

/// <summary>A part of a PEM file: a certificate, or any text.</summary>
internal sealed record FileBlock(CertificateDraft? Certificate, string Text = "", string Label = "CERTIFICATE")
{
    public static FileBlock OfText(string text) => new(Certificate: null, text);

    public string Render() => Certificate is null ? Text : Der.Pem(Label, Certificate.Encode(), headers: Text);
}
