/** Runs a worker's script as a browser would: as a single file, without Node APIs, and without `eval`. */
import assert from "node:assert/strict";
import { createContext, runInContext } from "node:vm";
import type { Answer, Question } from "../messages.ts";

export interface TestedWorker {
  /** Sends a request and waits for the first reply of the given kind. */
  hear<Is extends Answer["is"]>(is: Is, question: Question): Promise<Extract<Answer, { is: Is }>>;
  /** Cancels the running simulation. */
  stop(): void;
}

export function startScript(script: string): TestedWorker {
  const answers: Answer[] = [];
  const self: {
    onmessage?: (event: { readonly data: Question }) => void;
    postMessage(answer: Answer): void;
  } = {
    postMessage: (answer) => void answers.push(answer),
  };
  const { performance, setTimeout, clearTimeout, setInterval, clearInterval } = globalThis;
  const { structuredClone, TextEncoder, AbortController, URLSearchParams, btoa, console } = globalThis;
  const page = {
    self,
    performance,
    setTimeout,
    clearTimeout,
    setInterval,
    clearInterval,
    structuredClone,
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
    `((${found}) => {${script}\n})(${found});`,
    createContext(page, { codeGeneration: { strings: false, wasm: false } }),
  );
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
  return { hear, stop: () => self.onmessage?.({ data: { ask: "simulate", id: 0, state: null } }) };
}
