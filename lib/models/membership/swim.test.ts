/** Checks the SWIM and rumor-residue models against published numbers and special cases. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { rumourResidue } from "./rumour-residue.ts";
import { swimDetection } from "./swim-detection.ts";
import { swimDissemination } from "./swim-dissemination.ts";

const near = (a: number, b: number, within = 1e-9): void =>
  assert.ok(Math.abs(a - b) <= within * Math.max(1, Math.abs(b)), `${a}, expected ${b}`);

test("matches Das et al. 2002, §3.1: detection takes e/(e − 1) periods, and each indirect probe cuts false positives by the same factor", () => {
  near(swimDetection({ period: 2 }).detectionTime, (2 * Math.E) / (Math.E - 1));
  const [one, two, three] = [1, 2, 3].map(
    (indirectProbes) => swimDetection({ indirectProbes, delivery: 0.95, nonFaulty: 0.9 }).falsePositives,
  );
  near(two / one, 1 - 0.9 * 0.95 ** 4);
  near(three / two, two / one);
  const certain = swimDetection({});
  assert.deepEqual([certain.failedProbes, certain.falsePositives, certain.messageRate], [0, 0, 2]);
  assert.ok(swimDetection({ delivery: 0.9 }).messageRate < swimDetection({ delivery: 0.9 }).messageRateMax);
  near(swimDetection({ delivery: 0, indirectProbes: 2 }).messageRate, 3);
});

test("dissemination matches a numerical integration of the logistic epidemic (Das et al. 2002, §4.1)", () => {
  const members = 500;
  let infected = 1;
  const step = 1e-4;
  for (let t = 0; t < 3; t += step)
    infected += (step * (2 - 1 / members) * infected * (members - infected)) / members;
  near(swimDissemination({ members, after: 3 }).infected, infected, 1e-3);
  const { untilHalfKnow } = swimDissemination({ members, retransmissions: 2 });
  near(swimDissemination({ members, after: untilHalfKnow }).infected, members / 2);
  // Das et al. give only the leading term. Informed and uninformed members must add up to n for any limit.
  const dropped = (retransmissions: number) => swimDissemination({ members: 1e4, retransmissions });
  near(1e8 * dropped(2).uninfected, 1, 0.01);
  for (const retransmissions of [0.01, 0.5, 1, 5])
    near(dropped(retransmissions).uninfected + dropped(retransmissions).infectedAtEnd, 1e4);
});

test("matches Demers et al. 1987, §1.4: the residue is 20% for k = 1 and 6% for k = 2, and gossip stops there", () => {
  near(rumourResidue({ interest: 1 }).residue, 0.2, 0.005);
  near(rumourResidue({ interest: 2 }).residue, 0.06, 0.001);
  for (const interest of [0.1, 1, 5, 300]) {
    const { residue, traffic } = rumourResidue({ interest });
    near(residue, Math.exp(-(interest + 1) * (1 - residue)));
    near(rumourResidue({ interest, susceptible: residue }).infective, 0);
    near(rumourResidue({ updates: traffic }).residueByTraffic, residue);
  }
});
