import assert from "node:assert/strict";
import { test } from "node:test";
import { randomStreams } from "../../core/random/random.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { textOf, valueAt } from "../algebra/terms.ts";
import { formAt } from "../laws/forms.ts";
import { type Counts, FINDER, form, subjectFor } from "../structures.fixture.ts";
import { FormTerms } from "./form-terms.ts";
import { costInputs } from "./situation.ts";

const subject = subjectFor();
const terms = new FormTerms(FINDER);

test("payloads and headers share a factor where that is shorter", () => {
  const bytes = (payloads: Counts[string], headers: Counts[string]) =>
    textOf(terms.bytes(form({ "bandwidth:payload": payloads, "bandwidth:header": headers })));
  assert.deepEqual(
    [
      bytes(3, 3),
      bytes(3, 6),
      bytes(3, 5),
      bytes("nodes - 1", "nodes"),
      bytes("nodes", "nodes - 1"),
      bytes(1, -2),
    ],
    [
      "3 * (payload + header)",
      "3 * (payload + 2 * header)",
      "3 * payload + 5 * header",
      "(nodes - 1) * (payload + header) + header",
      "nodes * payload + (nodes - 1) * header",
      "payload - 2 * header",
    ],
  );
  assert.equal(textOf(terms.bytes({})), "0");
});

test("a maximum has everything that its paths share in front", () => {
  const maximum = (...paths: Counts[]) => textOf(terms.maximum(paths.map(form)));
  assert.equal(
    maximum({ delay: 2, fsync: 2, cpuSend: 2, cpuReceive: 2 }),
    "2 * delay + 2 * fsync + 2 * (cpuSend + cpuReceive)",
  );
  assert.equal(maximum({ delay: 2, a: 3 }, { delay: 2, b: 3 }), "2 * delay + 3 * max(a, b)");
  assert.equal(maximum({ delay: 2, a: 1 }, { a: 5 }), "max(2 * delay + a, 5 * a)");
  assert.equal(maximum({ a: 1, b: 1 }, { a: 1, c: 1 }, { d: 1 }), "max(a + max(b, c), d)");
});

test("the written maximum of random paths equals the longest of them", () => {
  const random = randomStreams(1).stream("paths");
  const atoms = [
    "delay",
    "cpuSend",
    "cpuReceive",
    "bandwidth:payload",
    "bandwidth:header",
    "cpuPerByte:payload",
  ];
  const point = {
    ...subject.at,
    costs: { delay: 7, cpuSend: 5, cpuReceive: 3, bandwidth: 0.01, cpuPerByte: 0.002 },
  };
  const path = () =>
    form(
      Object.fromEntries(
        atoms
          .filter(() => random.uniform() < 0.6)
          .map((atom) => [atom, [1, 2, 4, "nodes"][random.integer(4)]]),
      ),
    );
  for (let i = 0; i < 40; i++) {
    const paths = [path(), path(), path()];
    near(
      valueAt(terms.maximum(paths), costInputs(subject, point, 0)),
      Math.max(...paths.map((one) => formAt(subject, FINDER, one, point))),
    );
  }
});

test("paths that share a cost are grouped, however many others there are", () => {
  const paths: Counts[] = [{ a: 1, b: 1 }, { a: 1, c: 1 }, { d: 1 }, { e: 1 }];
  assert.equal(textOf(terms.maximum(paths.map(form))), "max(a + max(b, c), d, e)");
});

test("fields join the size of a message if each message has one", () => {
  const bytes = (payloads: number, fields: number) =>
    textOf(
      terms.bytes(
        form({ ...(payloads > 0 && { "bandwidth:payload": payloads }), "bandwidth:field": fields }),
      ),
    );
  assert.deepEqual(
    [bytes(0, 2), bytes(2, 2), bytes(2, 3)],
    ["2 * fieldSize", "2 * (payload + fieldSize)", "2 * payload + 3 * fieldSize"],
  );
});

test("the largest group of paths that share a cost is factored first", () => {
  const paths: Counts[] = [
    { a: 1, b: 1 },
    { a: 1, c: 1 },
    { b: 1, d: 1 },
    { b: 1, e: 1 },
  ];
  assert.equal(textOf(terms.maximum(paths.map(form))), "max(b + max(a, d, e), a + c)");
});
