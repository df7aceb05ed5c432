// One event stream for all tabs of the browser: HTTP/1.1 allows six connections to a host, and each tab needs some to
// load.

/** Visible tabs report every 10 s; a tab that is silent for longer was closed. */
const tabSilenceMs = 25_000;
/** When each tab was last visible, by port. */
const visible = new Map();
const ports = new Set();
let state = "lost";
/** A page can be this old when it connects, and has then missed the events since it was rendered. See server/live/hub.ts. */
const pageAgeMs = 10_000;
let lastEventAt = 0;

const stream = new EventStream(
  location.href,
  (name) => {
    lastEventAt = Date.now();
    postToAll({ name });
  },
  (now, heardAt) => {
    state = now;
    postToAll({ state, heardAt });
  },
);

function postToAll(message) {
  for (const port of ports) port.postMessage(message);
}

function closeIfUnwatched() {
  for (const [port, at] of visible) {
    if (Date.now() - at < tabSilenceMs) continue;
    visible.delete(port);
    ports.delete(port);
  }
  if (visible.size > 0) void stream.open();
  else stream.close();
}

self.onconnect = ({ ports: [port] }) => {
  if (Date.now() - lastEventAt < pageAgeMs) port.postMessage({ name: "tick" });
  port.onmessage = ({ data: word }) => {
    if (word === "closed") ports.delete(port);
    else ports.add(port);
    if (word === "visible") {
      // A tab that becomes visible again needs the current state.
      if (!visible.has(port) && stream.isOpen) port.postMessage({ state });
      visible.set(port, Date.now());
    } else visible.delete(port);
    closeIfUnwatched();
  };
};
setInterval(closeIfUnwatched, tabSilenceMs);
