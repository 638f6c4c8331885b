/**
 * Kills the kernel when the process that started it exits.
 *
 * Jupyter passes the parent's ID in `JPY_PARENT_PID`. On Windows, that is an inherited handle rather than a
 * process ID, and `JPY_INTERRUPT_EVENT` is the handle of an event that signals an interrupt (jupyter_client,
 * `launcher.py` and `win_interrupt.py`). Node cannot wait on handles, so a PowerShell child process inherits
 * them and waits instead.
 */
import { spawn } from "node:child_process";
import { createInterface } from "node:readline";

/** The handles that Jupyter passes on Windows, and the kernel's own process ID. */
export interface ParentHandles {
  readonly handle: string;
  readonly interruptEvent: string | undefined;
  readonly kernel: number;
}

/** The process that started the kernel. */
export type ParentProcess = { readonly pid: number; readonly direct: boolean } | ParentHandles;

/** The environment variable in which Protolab's own client passes its process ID, on every platform. */
export const PARENT_VARIABLE = "PROTOLAB_PARENT_PID";

/** Identifies the parent process from the environment. Returns `undefined` if none is given. */
export function parentProcess(
  environment: Readonly<Record<string, string | undefined>> = process.env,
  platform: NodeJS.Platform = process.platform,
): ParentProcess | undefined {
  const own = environment[PARENT_VARIABLE];
  const given = own ?? environment["JPY_PARENT_PID"] ?? "";
  if (!/^\d+$/.test(given) || Number(given) <= 1) return undefined;
  if (own === undefined && platform === "win32") {
    const event = environment["JPY_INTERRUPT_EVENT"] ?? environment["IPY_INTERRUPT_EVENT"] ?? "";
    const interruptEvent = /^[1-9]\d*$/.test(event) ? event : undefined;
    return { handle: given, interruptEvent, kernel: process.pid };
  }
  // A direct child can watch its own ppid instead. That is more reliable, because `kill(pid, 0)` succeeds for
  // zombies.
  return { pid: Number(given), direct: platform !== "win32" && process.ppid === Number(given) };
}

/**
 * Watches the parent process and kills this process when the parent exits.
 *
 * @param interrupt called when the Windows interrupt event is signaled
 */
export function watchParent(parent: ParentProcess, interrupt: () => void): void {
  const end = (): void => void process.kill(process.pid, "SIGKILL");
  if ("pid" in parent) {
    setInterval(() => {
      if (isGone(parent)) end();
    }, 1000);
    return;
  }
  const waiting = spawn("powershell.exe", ["-NoProfile", "-NonInteractive", "-Command", waitScript(parent)], {
    stdio: ["ignore", "pipe", "ignore"],
    windowsHide: true,
  });
  // Without PowerShell, the kernel keeps running until its parent stops it explicitly.
  waiting.on("error", () => {});
  createInterface(waiting.stdout).on("line", (line) => {
    if (line.trim() === "parent") end();
    if (line.trim() === "interrupt") interrupt();
  });
}

function isGone({ pid, direct }: { readonly pid: number; readonly direct: boolean }): boolean {
  if (direct && process.ppid !== pid) return true;
  try {
    process.kill(pid, 0);
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "ESRCH";
  }
}

/**
 * Returns a PowerShell script that prints `parent` when the parent exits and `interrupt` on each interrupt.
 * The script exits when the kernel does.
 */
export function waitScript({ handle, interruptEvent, kernel }: ParentHandles): string {
  const handles = [handle, ...(interruptEvent === undefined ? [] : [interruptEvent])];
  return [
    `$kernel = [Diagnostics.Process]::GetProcessById(${kernel}).Handle`,
    `$all = @($kernel, ${handles.map((value) => `[IntPtr][long]${value}`).join(", ")}) | ForEach-Object {`,
    "  $wait = New-Object Threading.ManualResetEvent $false",
    "  $wait.SafeWaitHandle = New-Object Microsoft.Win32.SafeHandles.SafeWaitHandle $_, $false",
    "  $wait }",
    "for (;;) { switch ([Threading.WaitHandle]::WaitAny($all)) {",
    "  0 { exit } 1 { [Console]::WriteLine('parent'); exit } 2 { [Console]::WriteLine('interrupt') } } }",
  ].join("\n");
}
