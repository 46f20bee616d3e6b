import AionRPC
import ArgumentParser

extension Certificates {
  struct Revoke: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "revoke",
      abstract: "Add a certificate to revoked.txt, the list of revoked certificates.",
      discussion: """
        Copy the file to every member yourself (aiond --tls-revoked), and send each aiond SIGHUP. \
        It then closes connections that were made with the certificate, and refuses new ones. \
        Clients can use the file, too (--revoked; in a program TLSFiles.revoked).

        With a name, the certificates that aionctl certs renew has replaced are revoked, too: they \
        have the same key.
        """)

    @Argument(help: "The name of the certificate's file without .pem, such as client-anna.")
    var name: String?

    @Option(help: "The serial number in hexadecimal, if the file is gone.")
    var serial: String?

    @Option(name: .shortAndLong, help: "The directory with the files.", completion: .directory)
    var directory = "certs"
    @OptionGroup var printing: Printing

    func validate() throws {
      guard (name == nil) != (serial == nil) else {
        throw ValidationError("give the certificate's name, or --serial")
      }
      if let serial, CertificateSerial(serial) == nil {
        throw ValidationError("--serial: hexadecimal digits, as openssl x509 -serial prints them")
      }
    }

    func run() async throws {
      let folder = CertificateFolder(path: directory)
      folder.lock()
      let revoked = try Certificates.explained { () throws(CertificateFault) in
        try revoke(in: folder)
      }
      var sheet = Sheet("serial", "holder", "list")
      for (serial, holder) in revoked {
        sheet.add(.text(serial.description), .text(holder), .text(folder.revocationFile))
      }
      printing.print(sheet)
    }

    private func revoke(
      in folder: CertificateFolder
    ) throws(CertificateFault) -> [(serial: CertificateSerial, holder: String)] {
      if let serial = serial.flatMap({ CertificateSerial($0) }) {
        try folder.revoke(serial, "")
        return [(serial, "")]
      }
      let name = name ?? ""
      guard name != CertificateFolder.authorityName else { throw .authorityRevoked }
      let current = try CertificateFolder.read(folder.certificate(name))[0]
      let earlier = try folder.replaced(name).filter {
        $0 != current && $0.lineage.holder == current.lineage.holder
      }
      let holder = "\(current.claims)"
      let serials = ([current] + earlier).map(\.serial)
      for serial in serials { try folder.revoke(serial, "\(name), \(holder)") }
      return serials.map { ($0, holder) }
    }
  }
}
