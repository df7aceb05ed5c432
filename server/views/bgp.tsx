/** @jsxImportSource hono/jsx */

import type { BgpSessionRow } from "#core/cluster/mod.ts";
import { region } from "./hx.ts";
import { ListToolbar } from "./parts/list_toolbar.tsx";
import { Mark } from "./parts/mark.tsx";
import { NoSessions } from "./parts/no_sessions.tsx";
import { sessionTone, stateSince } from "./parts/session_state.ts";
import { Age } from "./parts/time.tsx";
import { type ListQuery, listPath, peerPath } from "./paths.ts";
import { t } from "./reader.ts";
import { SessionTable } from "./sessions.tsx";

export interface BgpProps {
  /** The nodes on this page of the matrix, and their sessions. */
  nodes: { rows: string[]; total: number; page: number; pageSize: number };
  peers: { name: string; address: string }[];
  sessions: readonly BgpSessionRow[];
  query: ListQuery;
}

export function BgpRegion(props: BgpProps) {
  const { nodes, sessions, query } = props;
  return (
    <div {...region("bgp", listPath("/bgp", query), ["bgp"])} class="stack">
      <ListToolbar list="bgp" search={query.search} shown={nodes} />
      {sessions.length === 0 ? (
        <NoSessions search={query.search} />
      ) : (
        <>
          {props.peers.length > 1 ? <Matrix {...props} /> : null}
          <SessionTable sessions={sessions} />
        </>
      )}
    </div>
  );
}

/** One row per node, one column per peer; an empty cell means that the node has no session with the peer. */
function Matrix({ nodes, peers, sessions }: BgpProps) {
  const byCell = new Map(sessions.map((session) => [cellKey(session.node, session.peer), session]));
  return (
    <section class="scroll" aria-label={t("bgp.matrix")} tabindex={0}>
      <table class="matrix">
        <caption class="visually-hidden">{t("bgp.matrix")}</caption>
        <thead>
          <tr>
            <th scope="col">{t("column.node")}</th>
            {peers.map((peer) => (
              <th scope="col">
                <a class="clip" title={peer.name} href={peerPath(peer.name)}>
                  {peer.name}
                </a>
                <span class="address muted clip" title={peer.address}>
                  {peer.address}
                </span>
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {nodes.rows.map((node) => (
            <tr>
              <th scope="row" class="clip" title={node}>
                <a href={listPath("/bgp", { search: node })}>{node}</a>
              </th>
              {peers.map((peer) => (
                <MatrixCell session={byCell.get(cellKey(node, peer.name))} />
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}

function cellKey(node: string, peer: string): string {
  return JSON.stringify([node, peer]);
}

function MatrixCell({ session }: { session: BgpSessionRow | undefined }) {
  if (!session) return <td class="muted">–</td>;
  const isUp = session.state === "Established";
  return (
    <td data-state={session.state}>
      <Mark tone={sessionTone(session.state)} word={session.state} />
      <span class="number muted">
        <Age at={stateSince(session)} />
        {isUp ? ` · ${t("bgp.prefixesShort", { count: session.prefixesSent })}` : null}
      </span>
    </td>
  );
}
