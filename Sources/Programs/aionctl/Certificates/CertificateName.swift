import ArgumentParser

/// The name of a certificate's holder. It is part of file names and of the certificate's subject,
/// so only few characters are allowed.
struct CertificateName: ExpressibleByArgument {
  let text: String

  init?(argument: String) {
    guard argument.wholeMatch(of: #/[A-Za-z0-9][A-Za-z0-9._\-]{0,63}/#) != nil else { return nil }
    text = argument
  }
}
