public import AionLog
public import AionMetadata
public import AionNode

extension NodeFault: DescribedError {}
extension LogFault: DescribedError {}
extension FileError: DescribedError {}
