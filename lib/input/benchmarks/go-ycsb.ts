/** Reads go-ycsb's lines, such as `READ - Takes(s): 20.0, Count: 10000, OPS: 500.0, Avg(us): 2000`. */
import { sum } from "../../core/math/sum.ts";

/** The statistics of one operation, by their printed names. */
type Statistics = ReadonlyMap<string, number>;

/** Matches the line of one operation. */
const LINE = /^\s*(\w+)\s+- Takes\(s\): [\d.]+, (.*)$/gm;

/** Returns the statistics of the whole run for each operation. Failures are operations such as `READ_ERROR`. */
export function goYcsbOperations(text: string): Map<string, Statistics> {
  // The same lines report progress every ten seconds, before the summary and again in a following run.
  const end = text.indexOf("Run finished");
  const operations = new Map<string, Statistics>();
  for (const [, operation, list] of text.slice(Math.max(0, end)).matchAll(LINE)) {
    if (end >= 0 && operations.has(operation)) break;
    const pairs = [...list.matchAll(/([\w.]+(?:\(\w+\))?): ([\d.]+)/g)];
    operations.set(operation, new Map(pairs.map(([, name, value]) => [name, Number(value)])));
  }
  return operations;
}

/** Adds up a statistic over the successful or the failed requests. */
export function goYcsbTotal(text: string, name: "Count" | "OPS", outcome: "successful" | "failed"): number {
  // The read and the update within each READ_MODIFY_WRITE are also listed on their own.
  const requests = [...goYcsbOperations(text)].filter(([operation]) => !/^TOTAL|MODIFY/.test(operation));
  const chosen = requests.filter(([operation]) => operation.endsWith("_ERROR") === (outcome === "failed"));
  return sum(chosen.map(([, statistics]) => statistics.get(name) ?? 0));
}
