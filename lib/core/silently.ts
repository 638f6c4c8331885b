/** Runs a probe without the output of the user's `console.log` calls. */
export function silently<Result>(probe: () => Result): Result {
  const { log } = console;
  console.log = () => {};
  try {
    return probe();
  } finally {
    console.log = log;
  }
}
