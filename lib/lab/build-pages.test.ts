/** Runs the worker bundle as a browser would: as a single file, without Node APIs, and without `eval`. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createContext, runInContext } from "node:vm";
import { makePages } from "./build-pages.ts";
import type { Answer, Question } from "./messages.ts";

test("the worker draws and simulates with eval disabled", async () => {
  const { pages } = await makePages(["explore-worker.ts"]);
  const answers: Answer[] = [];
  const self: {
    onmessage?: (event: { readonly data: Question }) => void;
    postMessage(answer: Answer): void;
  } = {
    postMessage: (answer) => void answers.push(answer),
  };
  const { performance, setTimeout, clearTimeout, setInterval, clearInterval } = globalThis;
  const { TextEncoder, AbortController, URLSearchParams, btoa, console } = globalThis;
  const page = {
    self,
    performance,
    setTimeout,
    clearTimeout,
    setInterval,
    clearInterval,
    TextEncoder,
    AbortController,
    URLSearchParams,
    btoa,
    console,
  };
  // Pass globals as arguments. Looking them up in a VM context is slow and would add 30 seconds.
  const found =
    "Math, Number, Array, Object, Map, Set, String, Float64Array, Int32Array, Uint32Array, Uint8Array";
  runInContext(
    `((${found}) => {${pages["explore-worker.js"]}\n})(${found});`,
    createContext(page, { codeGeneration: { strings: false, wasm: false } }),
  );
  /** Sends a request and waits for the first reply of the given kind. */
  const hear = async <Is extends Answer["is"]>(is: Is, question: Question) => {
    answers.length = 0;
    self.onmessage?.({ data: question });
    const isIt = (answer: Answer): answer is Extract<Answer, { is: Is }> => answer.is === is;
    for (;;) {
      await new Promise((resolve) => setTimeout(resolve));
      const wrong = answers.find((answer) => answer.is === "wrong");
      assert.equal(wrong, undefined, `${question.ask}: ${JSON.stringify(wrong)}`);
      const found = answers.find(isIt);
      if (found !== undefined) return found;
    }
  };
  const width = 600;
  for (const [id, system] of ["raft", "mmc", "balancer"].entries()) {
    const state = `system=${system}`;
    const sketch = await hear("curve", { ask: "curve", id, state, width, sketch: true });
    assert.match(sketch.svg, /^<svg [\s\S]*limit: /, system);
  }
  const { point } = await hear("point", { ask: "simulate", id: 8, state: "system=balancer" });
  assert.ok((point.simulated?.mean ?? 0) > 0.01, JSON.stringify(point));
  self.onmessage?.({ data: { ask: "simulate", id: 8, state: null } });
  const state = "system=raft&crash=4s";
  const { line } = await hear("timeLine", { ask: "timeLine", id: 9, state, width });
  assert.match(line.svg, /^<svg /);
  const need = "system=mmc&serviceTime=10ms&need=mean,20ms,200/s";
  const { headline } = await hear("sized", { ask: "size", id: 9, state: need });
  assert.equal(headline, "3 servers.");
  const messages = await hear("messages", { ask: "messages", id: 9, state, rate: 100, width });
  assert.match(messages.svg, /^<svg /);
});
