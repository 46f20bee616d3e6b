version: 1
builder:
  configs:
    - documentation_targets:
        - AionCluster
        - AionRPC
        - AionServer
        - AionInspection
        - AionEngineChecks
        - AionSimulation
