/// Leaves the cores to the servers that a test waits for. No result may depend on this time.
package func pauseBetweenLooks() async throws { try await Task.sleep(for: .milliseconds(1)) }
