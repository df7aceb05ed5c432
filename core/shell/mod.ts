/**
 * Builds the commands that the console and the command line suggest. People paste them into a shell with an admin's
 * credentials, and their values come from URLs, flags and objects that other people have written.
 *
 * ```ts
 * shell`kubectl -n ${"default"} get service ${"web; reboot"}`; // kubectl -n default get service 'web; reboot'
 * ```
 */
export { shell } from "./shell.ts";
