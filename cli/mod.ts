/**
 * The command line: the parts' flags and the administrator's commands. Each command loads its code only when it runs.
 */

export { absentSandboxCommand } from "./absent_sandbox.ts";
export { appletCalled, appletCommands, runApplet } from "./applets/mod.ts";
export { bundleCommand } from "./bundle.ts";
export { checkCommand } from "./check.ts";
export { cleanupCommand } from "./cleanup.ts";
export { completionCommand, printSuggestions } from "./completion/command.ts";
export { convertCommand } from "./convert.ts";
export { getCommand } from "./get/command.ts";
export { historyCommand } from "./history/command.ts";
export { incidentsCommand } from "./incidents.ts";
export { explainCommand, statusCommand } from "./inspect.ts";
export { errorText } from "./layout.ts";
export { controllerCommand } from "./parts/controller.ts";
export { speakerCommand } from "./parts/speaker.ts";
export { strictArpCommand } from "./strictarp.ts";
