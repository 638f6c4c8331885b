/** The sizes at which CI runs the shipped notebooks. They are kept here, so that the lessons need no such settings. */

/** The notebooks that CI runs at full size, in `notebooks.campaign.test.ts` and in the installed package. */
export const AT_FULL_SIZE = ["notebooks/start-here.ipynb", "notebooks/consensus/commit-latency.ipynb"];

/** Replacements in the code of each notebook that takes over about 10 CPU seconds. Each text must occur. */
export const SMALL_SIZES: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  "epaxos-paper": {
    "operations = 6000": "operations = 2000",
    "Math.max(operations,": "Math.max(300,",
    "runs: 1, operations }": "runs: 1, operations, warmUp: 300 }",
    '.calibrate("cpuRe': "// ",
    '.calibrate("cpuPerByte': "// ",
    '.calibrate("fsync': "// ",
    "40_000, warmUp: 12_000": "2000, warmUp: 1000",
    "users: 600": "users: 200",
    "nodes, 600)": "nodes, 20)",
    "[3, 9, 30, 300]": "[3, 20]",
    "[250, 1000, 10_000]": "[20, 50]",
    "rate: 10_000": "rate: 500",
    "12_000, warmUp: 1000": "600, warmUp: 50",
    'site === "CA"))': 'site === "CA").filter((_, i) => i % 3 === 0))',
    // The default models of closed loops would take longer than the runs.
    ")).run(": ")).compareWith({ throughput: () => 1 }).run(",
  },
  "will-my-consumers-catch-up": { "? 80 : 20": "? 3 : 2", "pause = 10": "pause = 4" },
  "locking-optimistic-or-deterministic": {
    "transactions = 4000": "transactions = 200",
    "clients = 64": "clients = 16",
    "[0, 0.4, 0.6, 0.8, 1]": "[0, 1]",
    "runs: 5": "runs: 2, warmUp: 50",
  },
  "how-many-pods": {
    "effort: 0.03": "effort: 0.01",
    '"2:8", "reviews.replicas": "2:4", "orders.replicas": "2:4"':
      '"5:6", "reviews.replicas": [3], "orders.replicas": [3]',
    "runs: 5, operations: 3000": "runs: 2, operations: 1500, warmUp: 200",
  },
  "how-many-gpus": { "operations: 10_000": "operations: 600, warmUp: 200", "runs: 10": "runs: 5" },
  "seven-logs-under-load": {
    "[500, 1000, 2000, 4000, 8000, 16_000]": "[100]",
    // Slower CPUs saturate with fewer writes in flight.
    '"10 us"': '"100 us"',
    "9000, 16_000": "900, 1600",
    "rate: 16_000": "rate: 1600",
    "precision: full ? 0.01 : 0.03": "runs: 2, operations: 300, warmUp: 100",
    "nodes: 5": "nodes: 3",
  },
  "replicas-across-regions": {
    'measure: "clientLatency" }': 'measure: "clientLatency", runs: 5, operations: 500, warmUp: 100 }',
    '"1 region", seed': '"1 region", seed, effort: 0.01',
    "size({ placement }": "size({ placement: placement.slice(0, 2) }",
  },
  "how-many-servers": {
    "price: machine, seed": "price: machine, seed, effort: 0.01",
    "precision: 0.1, operations: 20_000": "runs: 5, operations: 2000",
  },
  "how-eventual-is-eventual": {
    "operations: 20_000": "operations: 2000",
    // No chart shows this simulation, so print it for the digest.
    '60, measure: "staleShare" });': '5, measure: "staleShare" }); console.log(result.records().join());',
    "2, 5, 10, 15, 20, 25, 30, 40, 50, 60, 80, 100": "10",
  },
  "what-does-a-commit-cost": {
    "operations: 300, warmUp: 50": "operations: 20, warmUp: 5, runs: 5",
    "operations: 4000": "runs: 5, operations: 1500",
    "[3, 5, 10, 25, 50]": "[3, 10, 50]",
  },
  "which-failure-detector": {
    '"10 h"': '"1 h"',
    "maxRuns: 120": "maxRuns: 5",
    "runs: 1000": "runs: 50",
    '"1 min"': '"10 s", runs: 5',
  },
  availability: { "20_000, replications: 40": "3000, replications: 10" },
  "near-or-far": { "precision: 0.01, operations: 20_000": "runs: 5, operations: 2000" },
  "cap-measured": {
    "lasts = seconds(10)": "lasts = seconds(3)",
    "rate = 100": "rate = 50",
    "warmUp: 0": "warmUp: 0, runs: 5",
  },
  "which-protocol-wins-where": {
    "Chain: chain },": "Chain: chain }, maxRuns: 5, operations: 300, warmUp: 50,",
  },
  "predict-a-real-balancer": {
    "operations = 20_000": "operations = 3000",
    "warmUp: 5000, precision: 0.03": "warmUp: 1500, runs: 5",
    "runs = 12": "runs = 2",
    "77 * rate": "25 * rate",
  },
  "textbook-formulas": { "operations: 8000": "operations: 1000", "4000 : 400": "4000 : 20" },
  "when-does-a-second-attempt-pay": {
    "operations: 200, precision: 0.04": "operations: 20, warmUp: 2, runs: 5",
  },
  "how-late-is-an-alert": {
    '"12 h", precision': '"2 h", runs: 5',
    "targets = 200": "targets = 50",
    "[0, 1, 2, 5, 10]": "[0, 2, 10]",
  },
  "retry-storms": {
    "50 : 10": "50 : 5",
    ".run(options)": ".run({ ...options, runs })",
    "20_000 * load": "4000 * load",
  },
  "what-does-a-failover-cost": { "maxRuns: 200": "maxRuns: 5", "runs: 6": "runs: 2" },
  "how-short-may-the-interval-be": { '"1 h", precision': '"10 min", runs: 5' },
  "one-validator-away": { "operations: 3000": "operations: 300, warmUp: 30" },
  "what-is-my-protocols-formula": {
    "precision: 0.05": "runs: 5, operations: 500, warmUp: 50",
    '"capacity", "utilization': '"utilization',
    '["commitLatency", "capacity"]': '["commitLatency"]',
    'y: "capacity"': 'y: "commitLatency"',
    "[7, 13, 25]": "[7, 25]",
    "[7, 13, 21]": "[7]",
  },
  "what-does-a-good-clock-buy": {
    "operations: 1000, precision: 0.01": "operations: 100, warmUp: 20, runs: 5",
  },
  "election-timeouts": { "maxRuns: 20_000": "maxRuns: 100", "runs: 6": "runs: 2" },
  "is-a-lock-safe-without-fencing": { "visits = 100_000": "visits = 10_000" },
  "how-fast-does-a-rumour-spread": { "precision: 0.02": "runs: 5" },
  "which-protocol-for-which-geography": {
    "2000 : 300": "2000 : 50",
    "5000 : 1500": "5000 : 200, warmUp: 50, runs: 5",
  },
  "what-do-liars-cost": { "operations: 1500, maxRuns: 8": "operations: 200, warmUp: 50, maxRuns: 5" },
  "how-long-is-data-at-risk": { "blocks = 200": "blocks = 40", "[10, 20, 40, 80]": "[10, 20]" },
  "hot-key": {
    "operations: 8000": "operations: 1000, maxRuns: 5",
    "warmUp: 12_000": "warmUp: 1000",
    "[2, servers, 8, 16]": "[servers, 16]",
  },
  "will-it-come-back": {
    "runs = 3": "runs = 1",
    "0.5, 0.7, 1 - 2 * margin, 1 + 2 * margin, 1.5": "0.5, 1.5",
    "at=90s": "at=30s",
    "60s=50/s,61s": "20s=50/s,21s",
    "operations: 12_000": "operations: 5000",
    "operations: 8000": "operations: 4000",
    "operations: 15_000": "operations: 6000",
  },
  "why-does-backoff-need-jitter": { "most = 80": "most = 24", "runs: 40": "runs: 5", "runs: 20": "runs: 5" },
  "virtual-nodes": { "[10, 100, 1000]": "[10, 100]", "points = 1_000_000": "points = 50_000" },
  "fan-out-and-hedging": { "operations: 200": "operations: 30, warmUp: 5, maxRuns: 5" },
  "how-long-does-a-replicated-write-take": {
    "operations = 1000": "operations = 500",
    "maxRuns: 5 }": "maxRuns: 5, warmUp: 100 }",
  },
  "why-two-choices": {
    "operations: 30_000": "operations: 2000, maxRuns: 5",
    "warmUp: 6000": "warmUp: 1000",
    "warmUp: 30_000": "warmUp: 5000",
  },
  "break-it": {
    "walks = 10_000": "walks = 1000",
    "schedules = 100": "schedules = 10",
    "runs = 60": "runs = 6",
  },
  "how-is-data-lost": { "time: 200": "time: 40" },
  "what-does-a-redis-failover-lose": {
    "runs = 40": "runs = 5",
    "[5, 10, 15, 20]": "[5, 20]",
    "maxRuns: 10": "maxRuns: 5",
    "rate = 100": "rate = 40",
  },
  "where-should-my-replicas-go": { "nodes = 5": "nodes = 3" },
};
