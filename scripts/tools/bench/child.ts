/** Argument parsing and result reporting for the benchmark programs that are written in TypeScript. */

/** The arguments of `node program.ts VARIANT SIZE OPERATIONS SEED`. */
export interface ChildArguments {
  readonly variant: string;
  readonly size: number;
  readonly operations: number;
  readonly seed: number;
}

/** Parses the benchmark program's arguments. Prints the usage and exits if they are invalid. */
export function childArguments(): ChildArguments {
  const [variant, size, operations, seed] = process.argv.slice(2);
  const given = { variant, size: Number(size), operations: Number(operations), seed: Number(seed) };
  if (!Number.isInteger(given.size) || !Number.isInteger(given.operations) || !Number.isInteger(given.seed)) {
    console.error(`usage: ${process.argv[1]} VARIANT SIZE OPERATIONS SEED`);
    process.exit(2);
  }
  return given;
}

/** Prints the result as one line of JSON for the benchmark runner. */
export function report(
  workload: string,
  engine: string,
  operations: number,
  seconds: number,
  mean: number,
): void {
  const rate = operations / seconds;
  // Peak resident memory in MB, used by the memory benchmarks.
  const peak = process.resourceUsage().maxRSS / 1024;
  console.log(JSON.stringify({ workload, engine, rate, mean, operations, seconds, peak }));
}
