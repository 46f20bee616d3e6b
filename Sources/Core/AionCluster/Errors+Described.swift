public import AionErrors
public import AionLog
public import AionNode

extension NodeFault: DescribedError {}
extension LogFault: DescribedError {}
extension FileError: DescribedError {}
