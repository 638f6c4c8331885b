/** Entry points of the kernel's main thread and control thread. */
export { startKernel } from "./kernel.ts";
export { runControlThread } from "./kernel-control.ts";
