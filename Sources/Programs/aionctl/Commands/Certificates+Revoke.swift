import AionRPC
import ArgumentParser

extension Certificates {
  struct Revoke: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "revoke",
      abstract: "Add a certificate to revoked.txt, the list of revoked certificates.",
      discussion: """
        Copy the file to every member yourself (aiond --tls-revoked). Within 20 seconds, or at \
        SIGHUP, the member closes connections that were made with the certificate, and refuses new \
        ones. Clients can use the file, too (--revoked; in a program TLSFiles.revoked).

        The other certificates of the directory with the same holder and key are revoked, too, \
        such as those that aionctl certs renew has made or replaced.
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
      guard name != CertificateFolder.authorityName else { throw .authorityRevoked }
      let issued = try folder.issued()
      var (serials, holder, remark): ([CertificateSerial], String, String) = ([], "", "")
      let meant: Certificate?
      if let name {
        let current = try CertificateFolder.read(folder.certificate(name))[0]
        (meant, serials, holder) = (current, [current.serial], "\(current.claims)")
        remark = "\(name), \(holder)"
      } else {
        serials = [serial.flatMap { CertificateSerial($0) }].compactMap { $0 }
        meant = issued.first { serials.contains($0.serial) }
      }
      for other in issued
      where other.lineage.holder == meant?.lineage.holder && !serials.contains(other.serial) {
        serials.append(other.serial)
      }
      for serial in serials { try folder.revoke(serial, remark) }
      return serials.map { ($0, holder) }
    }
  }
}
