/**
 * See `LineProcess`. Each line has a `verb`, which is "stop" or "continue", and the `pid` of a process. SIGSTOP would stop all threads
 * of that process, whereas ptrace(2) stops only the main thread. The thread also continues when this program ends.
 */
import { dlopen } from "bun:ffi";

const { ptrace, waitpid } = dlopen("libc.so.6", {
  ptrace: { args: ["int", "int", "ptr", "ptr"], returns: "int" },
  waitpid: { args: ["int", "ptr", "int"], returns: "int" },
}).symbols;

const requests = { seize: 0x4206, interrupt: 0x4207, detach: 17 };
const noHang = 1;

for await (const line of console) {
  if (!line) continue;
  const { verb, pid } = JSON.parse(line);
  if (verb === "stop") stop(pid);
  else ptrace(requests.detach, pid, null, null);
  console.log("true");
}
process.exit();

function stop(pid: number): void {
  for (const name of ["seize", "interrupt"] as const)
    if (ptrace(requests[name], pid, null, null) !== 0)
      throw new Error(`ptrace cannot ${name} the process ${pid}`);
  waitpid(pid, null, 0);
  // The kubelet may kill the process. Its parent learns of that only after the tracer has waited for it.
  setInterval(() => waitpid(pid, null, noHang), 100);
}
