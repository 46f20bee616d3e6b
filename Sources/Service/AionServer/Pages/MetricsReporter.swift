import CoreMetrics

/// Passes the samples of `/metrics` on to swift-metrics. The buckets, the sum and the count of a
/// histogram become counters.
struct MetricsReporter {
  private enum Series {
    /// With the total that it has got.
    case counter(FloatingPointCounter, Double)
    case gauge(Gauge)
  }

  private let factory: any MetricsFactory
  /// By name and labels.
  private var series: [[String]: Series] = [:]

  /// Reports until the task is cancelled.
  static func run(_ pages: ServerPages, to factory: any MetricsFactory) async {
    var reporter = MetricsReporter(factory: factory)
    repeat {
      if let page = pages.metrics { reporter.report(page.samples) }
    } while (try? await Task.sleep(for: .seconds(5))) != nil
    reporter.report([])
  }

  /// Series that are no longer among the samples are destroyed.
  private mutating func report(_ samples: [MetricsText.Sample]) {
    var earlier = exchange(&series, with: [:])
    for sample in samples {
      guard let value = Double(sample.value) else { continue }
      let key = [sample.name] + sample.labels.flatMap { [$0.name, $0.value] }
      switch earlier.removeValue(forKey: key) ?? newSeries(for: sample) {
      case .counter(let counter, let total):
        counter.increment(by: value - total)
        series[key] = .counter(counter, value)
      case .gauge(let gauge):
        gauge.record(value)
        series[key] = .gauge(gauge)
      }
    }
    for gone in earlier.values {
      switch gone {
      case .counter(let counter, _): counter.destroy()
      case .gauge(let gauge): gauge.destroy()
      }
    }
  }

  private func newSeries(for sample: MetricsText.Sample) -> Series {
    let (name, labels) = (sample.name, sample.labels.map { ($0.name, $0.value) })
    return switch sample.kind {
    case .counter, .histogram:
      .counter(FloatingPointCounter(label: name, dimensions: labels, factory: factory), 0)
    case .gauge, .untyped: .gauge(Gauge(label: name, dimensions: labels, factory: factory))
    }
  }
}
