import AionRPC
import CoreMetrics
import Foundation

// The example of the article on `AionRPC`, word for word.

private typealias Meter = CoreMetrics.Meter
private typealias Operation = Foundation.Operation

private func takeBoth(_: Meter, _: Operation) {}
