/**
 * Finds how much of an idle request's latency is the network's delay.
 *
 * Requests run one at a time on machines and links that cost nothing. Their latency is then a sum of delays and of waits
 * for timers. The part that grows when all delays do is the network's.
 */
import { weightedQuantile } from "simple-statistics";
import { Memo } from "../core/collections/memo.ts";
import { deterministic } from "../core/distributions.ts";
import { DomainError, LimitError, orElse } from "../core/errors.ts";
import { sum } from "../core/math/sum.ts";
import { longestRtt } from "../core/spec/longest-rtt.ts";
import { FREE_CPU } from "../core/spec/machines.ts";
import { hasClients } from "../core/spec/no-clients.ts";
import { withScaledDelays } from "../core/spec/scaled-delays.ts";
import { canonicalJson, type SystemSpec, type WorkloadSpec } from "../core/spec/system.ts";
import { OK } from "../simulation/timed/history.ts";
import { simulateWith } from "../simulation/timed/run.ts";
import { protocolNamed } from "./index.ts";

/** Means over the workload's locations, reads, and writes, in seconds. */
export interface IdleDelays {
  /** From a request's arrival at a server until the reply leaves. */
  readonly path: number;
  /** Between the client and the servers, in both directions. */
  readonly client: number;
  /** The p99 of their sum over all requests, less its mean. */
  readonly spread: number;
}

/** The network's part of one request's latencies, and the fraction of all requests that this one stands for. */
interface Sample {
  readonly commit: number;
  readonly client: number;
  readonly weight: number;
}

/** The relative change of all delays whose effect is measured. */
const STEP = 2 ** -10;
/** Turns of all locations that show whether anything is random. One more comes first, to warm up. */
const FEW_TURNS = 4;
/** Requests over which random delays or choices are averaged. */
const MANY_REQUESTS = 1000;
/** Most times that the wait for a reply doubles. */
const MAX_DOUBLINGS = 24;

/** Returns a system whose machines and links cost nothing. */
export function withDelaysAlone({ protocol, settings, network, cpu }: SystemSpec): SystemSpec {
  const { sites, placement, partOf, oneWay, pairDelays, order } = network;
  return {
    protocol,
    settings,
    network: {
      sites,
      placement,
      ...(partOf && { partOf }),
      oneWay,
      ...(pairDelays && { pairDelays }),
      order,
      egress: null,
      ingress: null,
    },
    cpu: { ...FREE_CPU, ...(cpu.delay && { delay: cpu.delay }) },
    disk: null,
  };
}

/** Returns the commit and the client latency of each request. The locations take turns. */
function latenciesOf(
  system: SystemSpec,
  workload: WorkloadSpec,
  count: number,
  pause: number,
  prepare: Parameters<typeof simulateWith>[0] = () => undefined,
): number[][] {
  const latencies: number[][] = [];
  simulateWith(prepare, protocolNamed(system.protocol), system, workload, {
    seed: 1,
    operations: count + 1,
    history: "off",
    maxEvents: 2e7,
    completion(commit, client, _isRead, outcome) {
      latencies.push(outcome === OK ? [commit, client] : [Number.NaN, Number.NaN]);
    },
    drive(run) {
      run.setPlaces(() => latencies.length % workload.clients.length);
      for (let sent = 0; sent < count; sent++) {
        const gaps = [2 * pause];
        run.setArrivals({ gap: () => gaps.pop() ?? Number.POSITIVE_INFINITY });
        for (let i = 1; latencies.length <= sent; i++) {
          if (i > MAX_DOUBLINGS) throw new DomainError("an idle request got no reply");
          run.advance(run.now + pause * 2 ** i);
        }
      }
    },
  });
  return latencies;
}

const meanIn = (samples: readonly Sample[], end: "commit" | "client"): number =>
  sum(samples.map((one) => one.weight * one[end]));

function samplesOf(system: SystemSpec, workload: WorkloadSpec): Sample[] {
  const { clients } = workload;
  const pause = longestRtt(system.network, "sites") || 1e-6;
  const turnsOf = (turns: number): Sample[][] => {
    const count = (turns + 1) * clients.length;
    const plain = latenciesOf(system, workload, count, pause);
    // The delays of pairs of nodes cannot be scaled, so they count together with any timer.
    const longer = system.network.pairDelays
      ? undefined
      : latenciesOf(withScaledDelays(system, 1 + STEP), workload, count, pause);
    const networkPart = (i: number, end: number): number => {
      const whole = plain[i][end];
      // A timer that a longer delay just misses makes the latency jump.
      return longer ? Math.min(whole, Math.max(0, (longer[i][end] - whole) / STEP)) : whole;
    };
    return Array.from({ length: turns }, (_, turn) =>
      clients.map(({ share }, at) => {
        const request = (turn + 1) * clients.length + at;
        return { commit: networkPart(request, 0), client: networkPart(request, 1), weight: share };
      }),
    );
  };
  const few = turnsOf(FEW_TURNS);
  const means = few.map((turn) => meanIn(turn, "client"));
  const isSame = means.every((client) => Math.abs(client - means[0]) <= 1e-6 * client);
  const all = (isSame ? few : turnsOf(Math.ceil(MANY_REQUESTS / clients.length))).filter(
    (turn) => meanIn(turn, "commit") >= 0,
  );
  if (all.length === 0) throw new DomainError("every idle request failed");
  return all.flat().map((one) => ({ ...one, weight: one.weight / all.length }));
}

function delaysIn(samples: readonly Sample[]): IdleDelays {
  const path = meanIn(samples, "commit");
  const whole = meanIn(samples, "client");
  const slow = weightedQuantile(
    samples.map(({ client }) => client),
    samples.map(({ weight }) => weight),
    0.99,
  );
  return {
    path: rounded(path),
    client: rounded(Math.max(0, whole - path)),
    spread: rounded(Math.max(0, slow - whole)),
  };
}

const known = new WeakMap<object, Memo<IdleDelays>>();

const rounded = (seconds: number): number => Number(seconds.toFixed(10));

export function oneAtATime(load: WorkloadSpec, payload: number): WorkloadSpec {
  const { retry: _, load: __, by: ___, ...others } = load;
  return {
    ...others,
    arrivals: { process: "poisson", rate: 1 },
    payload: deterministic(payload).spec,
    timeout: null,
  };
}

/** Lists the kinds of requests that are probed apart, each as its fraction of reads and its share of all requests. */
function kindsOf({ semantics, reads }: WorkloadSpec): (readonly [reads: number, share: number])[] {
  const both = [[0, 1 - reads] as const, [1, reads] as const];
  return semantics === undefined ? both.filter(([, share]) => share > 0) : [[reads, 1]];
}

/** Returns undefined if the system has no clients, or if its idle requests get no reply. */
export function idleDelays(given: SystemSpec, load: WorkloadSpec): IdleDelays | undefined {
  if (!hasClients(load) || load.roles !== undefined) return undefined;
  const system = withDelaysAlone(given);
  const workload = oneAtATime(load, 1);
  const protocol = protocolNamed(system.protocol);
  const memo = known.get(protocol) ?? new Memo(256);
  known.set(protocol, memo);
  const samples = (): Sample[] =>
    kindsOf(workload).flatMap(([reads, share]) =>
      samplesOf(system, { ...workload, reads }).map((one) => ({ ...one, weight: share * one.weight })),
    );
  const unknown = { path: Number.NaN, client: Number.NaN, spread: Number.NaN };
  const found = memo.get(canonicalJson([system, workload]), () =>
    orElse([DomainError, LimitError], unknown, () => delaysIn(samples())),
  );
  return Number.isNaN(found.path) ? undefined : found;
}

/** A payload beside which headers and heartbeats vanish, and a window that it never fills, in bytes. */
const LARGE_PAYLOAD = 2 ** 18;
const LARGE_WINDOW = 2 ** 32;
const WINDOW_REQUESTS = 24;
const knownWindows = new WeakMap<object, Memo<number>>();

/**
 * Returns the round trip of the busiest TCP connection, times the copies of a payload that it carries per request.
 * A window must hold that many seconds of payloads. Returns undefined without TCP.
 */
export function windowDelay(given: SystemSpec, load: WorkloadSpec): number | undefined {
  if (given.network.transport !== "tcp" || idleDelays(given, load) === undefined) return undefined;
  const plain = withDelaysAlone(given);
  const network = { ...plain.network, transport: "tcp", tcpWindow: LARGE_WINDOW } as const;
  const system = { ...plain, network };
  const workload = oneAtATime(load, LARGE_PAYLOAD);
  const count = workload.clients.length * Math.ceil(WINDOW_REQUESTS / workload.clients.length);
  const busyAt = (reads: number): number[] => {
    let busy = (): number[] => [];
    latenciesOf(system, { ...workload, reads }, count, longestRtt(network, "sites") || 1e-6, (engine) => {
      const { connections } = engine.network;
      busy = () => network.placement.map((_, node) => connections?.windowBusy(node, Number.MAX_VALUE) ?? 0);
    });
    return busy();
  };
  const protocol = protocolNamed(system.protocol);
  const memo = knownWindows.get(protocol) ?? new Memo(256);
  knownWindows.set(protocol, memo);
  const measured = (): number => {
    const kinds = kindsOf(workload).map(([reads, share]) => busyAt(reads).map((busy) => share * busy));
    const busiest = Math.max(...network.placement.map((_, node) => sum(kinds.map((kind) => kind[node]))));
    return Number(((busiest * LARGE_WINDOW) / LARGE_PAYLOAD / count).toPrecision(3));
  };
  const found = memo.get(canonicalJson([system, workload]), () =>
    orElse([DomainError, LimitError], Number.NaN, measured),
  );
  return Number.isNaN(found) ? undefined : found;
}
