/**
 * The default abort signal, for studies that are run without a `signal` option. In a notebook, the Stop
 * button of the running cell triggers it.
 */
let ambient: () => AbortSignal | undefined = () => undefined;

/** Sets the provider of the default abort signal. */
export function useStopSignal(signal: () => AbortSignal | undefined): void {
  ambient = signal;
}

/** Returns the given signal, or else the default one. */
export function stopSignal(given: AbortSignal | undefined): AbortSignal | undefined {
  return given ?? ambient();
}
