import AionRPC
import CoreMetrics
import Foundation

// The example of the article on `AionRPC`, word for word: each of these names is imported twice.

private typealias Meter = CoreMetrics.Meter
private typealias Operation = Foundation.Operation

private func takeBothKinds(_: Meter, _: Operation, _: AionRPC.Meter, _: AionRPC.Operation) {}
