/** Writes one run of a load test as each tool reports it. */

/** Times are in milliseconds. Every run takes 10 s. */
export interface LoadRun {
  readonly requests: number;
  readonly failed: number;
  readonly median: number;
}

export const meanOf = ({ median }: LoadRun): number => 1.25 * median;

const secs = (ms: number): string => `${(ms / 1000).toFixed(4)} secs`;

const wrkLatencies = (run: LoadRun): string =>
  `    Latency ${meanOf(run)}ms 1.00ms ${4 * run.median}ms 75.00%
  Latency Distribution
     50% ${run.median}ms
     90% ${2 * run.median}ms
     99% ${3 * run.median}ms`;

const vegetaJson = (run: LoadRun): object => ({
  latencies: {
    mean: 1e6 * meanOf(run),
    "50th": 1e6 * run.median,
    "99th": 3e6 * run.median,
    max: 4e6 * run.median,
  },
  requests: run.requests,
  rate: run.requests / 10,
  throughput: (run.requests - run.failed) / 10,
  status_codes: { 200: run.requests - run.failed, 503: run.failed },
});

/** The reports, each under a name that starts with the tool's. */
export const REPORTS: Readonly<Record<string, (run: LoadRun) => string>> = {
  wrk: (run) => `Running 10s test @ http://app.example/
  2 threads and 160 connections
  Thread Stats   Avg      Stdev     Max   +/- Stdev
${wrkLatencies(run)}
  ${run.requests} requests in 10.00s, 1.00MB read
${run.failed > 0 ? `  Non-2xx or 3xx responses: ${run.failed}\n` : ""}Requests/sec: ${run.requests / 10}
`,
  bombardier: (run) => `Bombarding http://app.example/ for 10s using 160 connection(s)
Statistics        Avg      Stdev        Max
  Reqs/sec ${run.requests / 10} 1.00 9000.00
${wrkLatencies(run)}
  HTTP codes:
    1xx - 0, 2xx - ${run.requests - run.failed}, 3xx - 0, 4xx - 0, 5xx - ${run.failed}
    others - 0
`,
  hey: (run) => `
Summary:
  Total:\t10.0000 secs
  Slowest:\t${secs(4 * run.median)}
  Fastest:\t${secs(run.median / 2)}
  Average:\t${secs(meanOf(run))}
  Requests/sec:\t${run.requests / 10}

Latency distribution:
  50% in ${secs(run.median)}
  99% in ${secs(3 * run.median)}

Status code distribution:
  [200]\t${run.requests - run.failed} responses
  [503]\t${run.failed} responses

`,
  vegeta: (
    run,
  ) => `Requests      [total, rate, throughput]  ${run.requests}, ${run.requests / 10}, ${(run.requests - run.failed) / 10}
Latencies     [mean, 50, 99, max]  ${meanOf(run)}ms, ${run.median}ms, ${3 * run.median}ms, ${4 * run.median}ms
Success       [ratio]              ${(100 - (100 * run.failed) / run.requests).toFixed(2)}%
Error Set:
${run.failed > 0 ? 'Get "http://app.example/": EOF\n' : ""}`,
  "vegeta in JSON": (run) => `${JSON.stringify(vegetaJson(run))}\n`,
  k6: (run) => `
     http_req_blocked...: avg=2µs min=1µs med=2µs max=9µs p(90)=3µs p(99)=4µs
   ✓ http_req_duration..: avg=${meanOf(run)}ms min=1ms med=${run.median}ms max=${4 * run.median}ms p(99)=${3 * run.median}ms
     http_req_failed....: ${((100 * run.failed) / run.requests).toFixed(2)}% ${run.failed} out of ${run.requests}
     http_reqs..........: ${run.requests} ${run.requests / 10}/s
`,
  YCSB: (run) => `[OVERALL], RunTime(ms), 10000
[OVERALL], Throughput(ops/sec), ${run.requests / 10}
[UPDATE], Operations, ${run.requests - run.failed}
[UPDATE], AverageLatency(us), ${1000 * meanOf(run)}
[UPDATE], MaxLatency(us), ${4000 * run.median}
[UPDATE], 50thPercentileLatency(us), ${1000 * run.median}
[UPDATE], 99thPercentileLatency(us), ${3000 * run.median}
[UPDATE], Return=OK, ${run.requests - run.failed}
[UPDATE], Return=ERROR, ${run.failed}
`,
  "hey in etcd's form": (run) => `
Summary:
  Total:\t10.0000 secs.
  Slowest:\t${secs(4 * run.median)}.
  Fastest:\t${secs(run.median / 2)}.
  Average:\t${secs(meanOf(run))}.
  Requests/sec:\t${(run.requests - run.failed) / 10}

Response time histogram:
  ${run.median / 1000} [${run.requests - run.failed}]\t|

Latency distribution:
  50% in ${secs(run.median)}.
  99% in ${secs(3 * run.median)}.

Error distribution:
  [${run.failed}]\tetcdserver: too many requests

`,
  "YCSB in Go": (run) => `UPDATE - Takes(s): 5.0, Count: 7, OPS: 1.4, Avg(us): 9, 50th(us): 9, 99th(us): 9
Run finished, takes 10s
UPDATE - Takes(s): 10.0, Count: ${run.requests - run.failed}, OPS: ${(run.requests - run.failed) / 10}, Avg(us): ${1000 * meanOf(run)}, Max(us): ${4000 * run.median}, 50th(us): ${1000 * run.median}, 99th(us): ${3000 * run.median}
${run.failed > 0 ? `UPDATE_ERROR - Takes(s): 10.0, Count: ${run.failed}, OPS: ${run.failed / 10}, Avg(us): 9, 50th(us): 9, 99th(us): 9\n` : ""}`,
  ApacheBench: (run) => `This is ApacheBench, Version 2.3
Concurrency Level:      160
Complete requests:      ${run.requests}
Failed requests:        ${run.failed}
Requests per second:    ${run.requests / 10} [#/sec] (mean)
Time per request:       ${meanOf(run)} [ms] (mean)
Percentage of the requests served within a certain time (ms)
  50%     ${run.median}
  99%     ${3 * run.median}
`,
};
