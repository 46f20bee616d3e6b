import AionRPC
import AionServer
import CoreMetrics
import Foundation

// Our libraries leave these names to swift-metrics and Foundation, so neither is ambiguous.
private func takeBoth(_: Meter, _: Operation) {}
