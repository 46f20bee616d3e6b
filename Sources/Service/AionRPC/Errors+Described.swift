public import AionMetadata

extension ConnectionEnd: DescribedError {}
extension HelloRefusal: DescribedError {}
extension ListenFault: DescribedError {}
extension RequestFailure: DescribedError {}
extension RevocationFault: DescribedError {}
extension TLSFault: DescribedError {}
