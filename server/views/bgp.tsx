/** @jsxImportSource hono/jsx */

import type { BgpSessionRow } from "#core/cluster/mod.ts";
import type { Page, Problem } from "#core/report/mod.ts";
import { shell } from "#core/shell/mod.ts";
import { region } from "./hx.ts";
import { Empty } from "./parts/blocks.tsx";
import { Age, Mark } from "./parts/inline.tsx";
import { ListToolbar } from "./parts/list_toolbar.tsx";
import { type ListQuery, listPath, peerPath } from "./paths.ts";
import { ProblemCards } from "./problems.tsx";
import { ownNamespace, t } from "./reader.ts";
import { SessionTable, sessionMark, stateSince } from "./sessions.tsx";

export interface BgpMatrix {
  /** The nodes on this page of the matrix, and their sessions. */
  nodes: Page<string>;
  peers: { name: string; address: string }[];
  sessions: readonly BgpSessionRow[];
  query: ListQuery;
}

interface BgpProps extends BgpMatrix {
  /** The BGPPeers with which no node has a session. */
  idlePeers: readonly string[];
  problems: readonly Problem[];
}

export function BgpRegion(props: BgpProps) {
  const { nodes, sessions, idlePeers, problems, query } = props;
  return (
    <div {...region("bgp", listPath("/bgp", query), ["bgp", "configuration"])} class="stack">
      <ProblemCards problems={problems} />
      <ListToolbar list="bgp" urlOf={(page) => listPath("/bgp", { ...query, page })} shown={nodes} />
      {idlePeers.map((name) => (
        <p>
          <a href={peerPath(name)}>
            <bdi>{name}</bdi>
          </a>{" "}
          <Mark tone="warning" word={t("peer.idle")} />
        </p>
      ))}
      {sessions.length + idlePeers.length === 0 && (
        <Empty title={t("bgp.none")} command={peerCommand()} hint={t("bgp.noneHint")} search={query.search} />
      )}
      {sessions.length > 0 && (
        <>
          {props.peers.length > 1 ? <Matrix {...props} /> : null}
          <SessionTable sessions={sessions} />
        </>
      )}
    </div>
  );
}

/** One row per node, one column per peer; an empty cell means that the node has no session with the peer. */
function Matrix({ nodes, peers, sessions }: BgpMatrix) {
  const byCell = new Map(sessions.map((session) => [`${session.node}/${session.peer}`, session]));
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
                <MatrixCell session={byCell.get(`${node}/${peer.name}`)} />
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}

function MatrixCell({ session }: { session: BgpSessionRow | undefined }) {
  if (!session) return <td class="muted">–</td>;
  const isUp = session.state === "Established";
  return (
    <td data-state={session.state}>
      <Mark {...sessionMark(session)} />
      <span class="number muted">
        <Age at={stateSince(session)} />
        {isUp ? ` · ${t("bgp.prefixesShort", { count: session.prefixesSent })}` : null}
      </span>
    </td>
  );
}

/** `kubectl apply` would overwrite existing objects that have these common names. */
const peerCommand = (): string => shell`kubectl -n ${ownNamespace()} create --save-config -f - <<'EOF'
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: { name: router }
spec: { myASN: 64512, peerASN: 64513, peerAddress: 192.168.1.1, enableGracefulRestart: true }
---
apiVersion: metallb.io/v1beta1
kind: BGPAdvertisement
metadata: { name: example }
spec: { peers: [router] }
EOF`;
