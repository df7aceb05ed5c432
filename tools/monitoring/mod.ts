/**
 * Alerts (alerts.ts) and dashboard (panels.ts). `bun run rendered` writes them to `rendered/`: rules for the Prometheus
 * operator, a plain rule file, and a dashboard for Grafana. A test fails when `rendered/` is stale.
 */
export { type Alert, alertGroups, annotationsOf, usualNamespace } from "./alerts.ts";
export { monitoringFiles } from "./build.ts";
export { dashboard } from "./dashboard.ts";
export { panelRows } from "./panels.ts";
