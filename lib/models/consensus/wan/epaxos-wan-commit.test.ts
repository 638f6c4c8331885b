import assert from "node:assert/strict";
import { test } from "node:test";
import { popularity } from "../../../core/random/key-popularity.ts";
import { RandomStream } from "../../../core/random/random.ts";
import { slow } from "../../../slow.fixture.ts";
import { models } from "../../index.ts";
import { epaxosFastQuorum } from "../fast-path.ts";
import { keyGroupsOf } from "../key-groups.ts";
import { meanDelay } from "../quorums/atoms.ts";
import { beside, equal } from "../regions.fixture.ts";
import { EPaxosPairs } from "./epaxos-pair.ts";
import { replicaLatency } from "./epaxos-wan-distribution.ts";

const close = (a: number, b: number, tolerance: number): void =>
  assert.ok(Math.abs(a - b) < tolerance, `${a} is not ${b}`);

const FIVE = [
  [0, 0.02, 0.05, 0.08, 0.06],
  [0.02, 0, 0.035, 0.065, 0.05],
  [0.05, 0.035, 0, 0.045, 0.075],
  [0.08, 0.065, 0.045, 0, 0.1],
  [0.06, 0.05, 0.075, 0.1, 0],
];

slow("commands with no conflict take one round trip to the fast quorum in every region", () => {
  const roundTrips = FIVE.map((row) => row.map((delay) => 2 * delay));
  for (const replica of [0, 1, 2, 3, 4]) {
    const { leaderlessLatency } = models.wanCommit({ roundTrips, client: replica, leader: 0 });
    const given = { oneWay: FIVE, clients: beside(replica), arrivalRate: 1000 };
    const alone = models.epaxosWanCommit(given);
    const reading = models.epaxosWanCommit({ ...given, clients: beside(0, 1, 2, 3, 4), reads: 1 });
    for (const latency of [alone.commitLatency, alone.commitLatencyP99, alone.aloneLatency])
      close(latency, leaderlessLatency, 1e-12);
    assert.equal(alone.fastPathShare, 1);
    assert.equal(reading.fastPathShare, 1);
    close(reading.commitLatency, reading.aloneLatency, 1e-12);
  }
});

test("with three replicas and a named quorum, commands are always fast but wait for their dependencies", () => {
  // Let the other command be submitted s after this one. Replica 0 uses the reply of replica 1, the other's
  // leader, so it depends on commands with s up to d. It learns of their commit at s + 3d, which is s + d
  // after its own commit, for s from −d to d. Replica 1 uses the reply of replica 2, which is equally far
  // from both, so there s ranges only from −d to 0.
  const delay = 0.05;
  const rate = 0.02;
  const given = {
    oneWay: equal(3, delay),
    clients: beside(0, 1),
    arrivalRate: 2 * rate,
    fastVotes: "named" as const,
  };
  const { commitLatency, fastPathShare } = models.epaxosWanCommit(given);
  const lateness = (rate * (2 * delay ** 2 + delay ** 2 / 2)) / 2;
  close(commitLatency - 2 * delay, lateness, 0.01 * lateness);
  assert.equal(fastPathShare, 1);
  // If the first reply decides, it must report no dependency unknown to the leader. Replica 1 reports one for
  // s from −d to d. Replica 2, whose reply reaches replica 1 first, reports one for s from −d to 0.
  const { fastPathShare: first } = models.epaxosWanCommit({ ...given, fastVotes: "first" });
  const slow = 1 - (Math.exp(-2 * rate * delay) + Math.exp(-rate * delay)) / 2;
  close(1 - first, slow, 1e-4 * slow);
});

test("with five replicas, a command is slow if its two peers disagree about the other command", () => {
  // Replica 0 contacts 1 and 2, and 2 leads the other command. For s from 0 to d, 2 has seen it and 1 has
  // not. Replica 0 then needs a second round of 2d, by which time it knows of the other commit. Replica 2
  // contacts 3 and 4, which always agree. It depends on commands that 0 received up to d earlier, which are
  // slow and become known 5d after their request.
  const delay = 0.05;
  const rate = 0.02;
  const fastVotes = "named" as const;
  const given = { oneWay: equal(5, delay), clients: beside(0, 2), arrivalRate: 2 * rate, fastVotes };
  const { commitLatency, fastPathShare } = models.epaxosWanCommit(given);
  close(1 - fastPathShare, (1 - Math.exp(-rate * delay)) / 2, 1e-5 * rate);
  const byZero = delay ** 2 / 2 + delay * 2 * delay; // ∫ (s + d) from −d to 0, and 2d for d
  const byTwo = 3 * delay * delay - delay ** 2 / 2; // ∫ (s + 3d) from −d to 0
  const lateness = (rate * (byZero + byTwo)) / 2;
  close(commitLatency - 2 * delay, lateness, 0.02 * lateness);
});

test("a third command counts only if it adds more delay than the pair alone", () => {
  // The same setup, at 0.2 commands per one-way delay. Count the commands that push the latency past 2d + x.
  const delay = 0.05;
  const rate = 4;
  const late = (from: number, to: number): number => rate * Math.max(0, to - from);
  const ofZero = (x: number): number => late(x - delay, 0) + (x < 2 * delay ? late(0, delay) : 0);
  // Replica 2 also depends on commands that 0 received up to 3d earlier, if one of its own (λd of them) made
  // those slow.
  const ofTwo = (x: number): number =>
    late(Math.max(-delay, x - 3 * delay), 0) + rate * delay * late(x - 3 * delay, -delay);
  const lateness = (of: (x: number) => number): number => {
    const looks = 30_000;
    const end = 3 * delay;
    let sum = 0;
    for (let i = 0; i < looks; i++) sum += (-Math.expm1(-of(((i + 0.5) * end) / looks)) * end) / looks;
    return sum;
  };
  const fastVotes = "named" as const;
  const given = { oneWay: equal(5, delay), clients: beside(0, 2), arrivalRate: 2 * rate, fastVotes };
  const { commitLatency } = models.epaxosWanCommit(given);
  const expected = (lateness(ofZero) + lateness(ofTwo)) / 2;
  close(commitLatency - 2 * delay, expected, 0.01 * expected);
});

slow("replicaLatency matches a direct sum over second and third commands", () => {
  const pairs = new EPaxosPairs(FIVE, 3);
  const rates = [1, 0.5, 2, 1.5, 1];
  const meeting = { share: 1, chance: 1, next: 0.6 };
  const { law } = replicaLatency(pairs, 3, rates, [meeting]);
  // Compute the definition directly, on an independent grid.
  const step = 1e-3;
  const end = 0.75;
  const moments = Array.from({ length: Math.round((2 * end) / step) }, (_, i) => -end + (i + 0.31) * step);
  const slowBy = (leader: number): { committed: number; count: number }[] => {
    const counts: Record<string, number> = {};
    for (const [other, rate] of rates.entries())
      for (const after of other === leader ? [] : moments) {
        const { fast, committed } = pairs.outcome(leader, other, after);
        if (!fast) counts[committed] = (counts[committed] ?? 0) + rate * step;
      }
    return Object.entries(counts).map(([committed, count]) => ({ committed: Number(committed), count }));
  };
  const lates: { latency: number; later: readonly { latency: number; count: number }[]; count: number }[] =
    [];
  for (const [other, rate] of rates.entries()) {
    if (other === 3) continue;
    const thirds = slowBy(other);
    for (const after of moments) {
      const { waits, committed } = pairs.outcome(3, other, after);
      const told = after + FIVE[other][3];
      const known = waits ? told + pairs.outcome(other, 3, -after).committed : 0;
      const later = waits ? thirds.map((third) => ({ ...third, latency: told + third.committed })) : [];
      lates.push({ latency: Math.max(committed, known), later, count: rate * step });
    }
  }
  let mean = pairs.alone(3);
  for (let x = pairs.alone(3) + step; x < end; x += 2 * step) {
    let expected = 0;
    for (const { latency, later, count } of lates)
      if (latency > x) expected += count;
      else for (const third of later) if (third.latency > x) expected += 0.6 * count * third.count;
    mean += 2 * step * -Math.expm1(-expected);
  }
  const lateness = mean - pairs.alone(3);
  close(meanDelay(law) - pairs.alone(3), lateness, 0.01 * lateness);
});

test("the slow path starts once a majority has replied, not the whole fast quorum", () => {
  // Seven replicas in a line, 10 ms apart, and 0 contacts 1 to 4. Replica 2 leads a command 5 ms later, which
  // 1 has not seen. The reply of 3 completes a majority after 60 ms, and the second round takes another 60
  // ms.
  const row = Array.from({ length: 7 }, (_, i) =>
    Array.from({ length: 7 }, (__, j) => 0.01 * Math.abs(i - j)),
  );
  const pairs = new EPaxosPairs(row, 5);
  const slow = pairs.outcome(0, 2, 0.005);
  assert.deepEqual({ ...slow, committed: 0 }, { fast: false, committed: 0, waits: true });
  close(slow.committed, 0.12, 1e-12);
  // Replica 1 sees the other command first, so all replies agree.
  assert.equal(pairs.outcome(0, 2, -0.001).fast, true);
  close(pairs.outcome(0, 2, -0.001).committed, 0.08, 1e-12);
  assert.equal(pairs.outcome(0, 2, -0.021).waits, true);
  assert.equal(pairs.outcome(0, 2, 0.021).waits, false);
  // The leader passes on the dependencies that it knows, even though messages from 2 to 1 take a second here.
  const detour = row.map((delays, i) => delays.map((delay, j) => (i === 2 && j === 1 ? 1 : delay)));
  assert.equal(new EPaxosPairs(detour, 5).outcome(0, 2, -0.021).fast, true);
});

slow("the examined time window covers every conflict and every latency", () => {
  const random = new RandomStream(1, 2, 3, 4);
  let latest = 0;
  for (let seed = 0; seed < 60; seed++) {
    random.restart(seed);
    const replicas = 3 + random.integer(5);
    // Delays may be very asymmetric.
    const delays = equal(replicas, 1).map((row) => row.map((one) => one * 0.2 * random.uniform() ** 3));
    const pairs = new EPaxosPairs(delays, epaxosFastQuorum(replicas));
    const whoever = delays.map((_, i) => i);
    for (const leader of whoever)
      for (const other of whoever) {
        if (leader === other) continue;
        for (let look = -pairs.windowTicks; look < pairs.windowTicks; look++) {
          const { waits, committed } = pairs.at(leader, other, look);
          const told =
            (look + 0.5) * pairs.tick + pairs.at(other, leader, -look - 1).committed + delays[other][leader];
          const latency = waits ? Math.max(committed, told) : committed;
          latest = Math.max(latest, latency / pairs.reach);
          if (look === -pairs.windowTicks)
            assert.ok(
              told < 0,
              "the earliest command in the window is known to be committed before this one starts",
            );
          if (look === pairs.windowTicks - 1) assert.equal(waits, false);
        }
      }
  }
  assert.ok(latest > 0.5 && latest < 1, `${latest}`);
});

test("reads conflict only with writes, and operations conflict only on the same key", () => {
  const given = { oneWay: FIVE, clients: beside(0, 1, 2, 3, 4), arrivalRate: 2 };
  const late = (more: Partial<Parameters<typeof models.epaxosWanCommit>[0]>): number => {
    const { commitLatency, aloneLatency } = models.epaxosWanCommit({ ...given, ...more });
    return commitLatency - aloneLatency;
  };
  const one = late({ arrivalRate: 0.002 });
  // Ten keys give a tenth of the conflicts. With half reads, a write conflicts with all operations, and a
  // read with half.
  close(late({ arrivalRate: 0.02, keys: [{ share: 1, keys: 10 }] }), one, 0.002 * one);
  close(late({ arrivalRate: 0.002, reads: 0.5 }), 0.75 * one, 0.002 * one);
  // A fifth of the operations use one key. The rest use so many keys that they never conflict.
  const hot = [
    { share: 0.2, keys: 1 },
    { share: 0.8, keys: 1e9 },
  ];
  close(late({ arrivalRate: 0.01, keys: hot }), 0.2 * one, 0.002 * one);
  // A higher rate adds delay, and reads reduce it.
  assert.ok(late({}) > late({ reads: 0.5 }) && late({ reads: 0.5 }) > late({ arrivalRate: 1 }) / 2);
});

test("key groups preserve the number of keys, the total fraction, and the conflict probability", () => {
  const meet = (groups: readonly { share: number; keys: number }[]): number =>
    groups.reduce((sum, { share, keys }) => sum + share ** 2 / keys, 0);
  for (const keys of [1, 7, 16, 100, 1e6]) {
    const groups = keyGroupsOf("test", 5, popularity.zipf(keys, 0.99));
    assert.equal(
      groups.reduce((sum, group) => sum + group.keys, 0),
      keys,
    );
    close(
      groups.reduce((sum, { share }) => sum + share, 0),
      1,
      1e-9,
    );
    const { sameKey } = models.keyConflict({ keys, exponent: 0.99 });
    close(meet(groups), sameKey, 0.005 * sameKey);
  }
  const hot = keyGroupsOf("test", 5, popularity.hot(100, { share: 0.3, hotKeys: 2 }));
  assert.deepEqual(hot, [
    { share: 0.3, keys: 2 },
    { share: 0.7, keys: 98 },
  ]);
  assert.deepEqual(keyGroupsOf("test", 5), [{ share: 1, keys: 5 }]);
  assert.throws(
    () => keyGroupsOf("test", 5, popularity.scan(popularity.uniform(9), { longest: 2 })),
    /^DomainError: test: popularity must be uniform, zipf, or hot, got "scan"$/,
  );
});

test("two client groups at the same replica are equivalent to one", () => {
  const given = { oneWay: FIVE, arrivalRate: 2 };
  const at = (replica: number, share: number) => ({ replica, share, roundTrip: null });
  const once = models.epaxosWanCommit({ ...given, clients: [at(0, 0.6), at(3, 0.4)] });
  const twice = models.epaxosWanCommit({ ...given, clients: [at(0, 0.2), at(3, 0.4), at(0, 0.4)] });
  close(twice.commitLatency, once.commitLatency, 1e-12);
  close(twice.fastPathShare, once.fastPathShare, 1e-12);
});

test("unknown replicas, fractions that do not sum to 1, and invalid fast quorums are rejected", () => {
  const given = { oneWay: equal(3, 0.01), clients: beside(3), arrivalRate: 1 };
  assert.throws(
    () => models.epaxosWanCommit(given),
    /epaxosWanCommit: clients must send requests to a node from 0 to 2, got 3/,
  );
  assert.throws(
    () => models.epaxosWanCommit({ ...given, clients: beside(0), keys: [{ share: 0.5, keys: 1 }] }),
    /epaxosWanCommit: keys must have shares that add up to 1, got 0.5/,
  );
  assert.throws(
    () => models.epaxosWanCommit({ ...given, clients: beside(0), fastQuorum: 4 }),
    /epaxosWanCommit: fastQuorum 4 must be <= size\(oneWay\) 3/,
  );
  assert.throws(
    () => models.epaxosWanCommit({ ...given, oneWay: FIVE, fastQuorum: 2 }),
    /epaxosWanCommit: fastQuorum must be 0 or >= 3 for 5 replicas, got 2/,
  );
});
