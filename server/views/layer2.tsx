/** @jsxImportSource hono/jsx */

import type { Child } from "hono/jsx";
import type { Layer2Leader, Layer2Row, Page, Problem } from "#core/report/mod.ts";
import { shell } from "#core/shell/mod.ts";
import { nobodyMark } from "../service_state.ts";
import { region } from "./hx.ts";
import { Empty, Lines, MarkLine } from "./parts/blocks.tsx";
import { Age, Mark, Sentence, SpeakerLink } from "./parts/inline.tsx";
import { ListToolbar } from "./parts/list_toolbar.tsx";
import { type ColumnWidth, column, ListTable } from "./parts/table.tsx";
import { type ListQuery, listPath, servicePath } from "./paths.ts";
import { ProblemCards } from "./problems.tsx";
import { now, ownNamespace, t, words } from "./reader.ts";

interface Layer2Props {
  rows: Page<Layer2Row>;
  /** Conflicts and outages from all pages of the table. */
  alarms: readonly Problem[];
  query: ListQuery;
}

export function Layer2Region(props: Layer2Props) {
  const { rows, alarms, query } = props;
  return (
    <div {...region("layer2", listPath("/layer2", query), ["layer2"])} class="stack">
      <ProblemCards problems={alarms} />
      <ListToolbar list="layer2" urlOf={(page) => listPath("/layer2", { ...query, page })} shown={rows} />
      {rows.total === 0 ? (
        <Empty
          title={t("layer2.none")}
          command={shell`kubectl -n ${ownNamespace()} get l2advertisements,ipaddresspools`}
          hint={t("layer2.noneHint")}
          search={query.search}
        />
      ) : (
        <LeaderTable rows={rows.rows} />
      )}
    </div>
  );
}

/** The announcer of each address with its interfaces, start and counters, and its backups. */
export function LeaderTable({ rows }: { rows: Layer2Row[] }) {
  const byLeader = (label: string, width: ColumnWidth, show: (leader: Layer2Leader) => Child) =>
    column.number<Layer2Row>(label, width, ({ leaders }) => <Lines items={leaders.map(show)} />);
  return (
    <ListTable<Layer2Row>
      caption={t("layer2.caption")}
      rows={rows}
      rowAttributes={(row) => ({ id: `layer2:${row.address}`, "data-state": stateOf(row) })}
      columns={[
        column.addressHeader(t("column.address"), 11, ({ address }) => address),
        column.text(t("nav.services"), "rest", ({ services }) =>
          services.map(({ namespace, name }) => (
            <div class="clip" title={`${namespace}/${name}`}>
              <a href={servicePath(namespace, name)}>
                <span class="muted">{namespace}/</span>
                {name}
              </a>
            </div>
          )),
        ),
        column.text(t("path.announcer"), 12, (row) => <Leaders row={row} />),
        column.text(t("layer2.interface"), 14, ({ leaders }) =>
          leaders.map((leader) => <Interfaces leader={leader} />),
        ),
        byLeader(t("layer2.since"), 8, ({ since }) => <Age at={since} />),
        byLeader(t("layer2.gratuitous"), 7, ({ gratuitousAt }) => <Age at={gratuitousAt} />),
        byLeader(t("layer2.traffic"), 11, ({ counters }) =>
          counters ? `${words.number(counters.requests)} / ${words.number(counters.responses)}` : "–",
        ),
        column.long(t("layer2.candidates"), 14, (row) => <Succession row={row} />),
      ]}
    />
  );
}

function isAnswering({ phase, yieldingTo }: Layer2Leader): boolean {
  return phase !== "probing" && yieldingTo === undefined;
}

/** Two nodes that answer are a conflict, unless one is handing over to the other. */
function stateOf({ leaders, conflicts = [] }: Layer2Row): "led" | "nobody" | "conflict" {
  const answering = leaders.filter(isAnswering);
  if (answering.length > 1 || conflicts.length > 0) return "conflict";
  return leaders.length === 0 ? "nobody" : "led";
}

function Leaders({ row }: { row: Layer2Row }) {
  const { leaders, conflicts = [] } = row;
  const answering = leaders.filter(isAnswering);
  return (
    <>
      {leaders.length === 0 ? <Mark {...nobodyMark(row, words)} /> : null}
      {answering.length > 1 ? (
        <Mark tone="critical" word={t("layer2.conflict", { count: answering.length })} />
      ) : null}
      {leaders.map((leader) => (
        <Leader leader={leader} isAlone={answering.length === 1} />
      ))}
      {conflicts.map((conflict) => (
        <div>
          <Mark tone="critical" word={t("layer2.foreign")} />
          <p class="quoted">
            {t("layer2.foreignMac", {
              mac: conflict.mac,
              interface: conflict.interface,
              duration: words.duration(now() - conflict.since),
            })}
          </p>
        </div>
      ))}
    </>
  );
}

function Leader({ leader, isAlone }: { leader: Layer2Leader; isAlone: boolean }) {
  const { node, phase, yieldingTo } = leader;
  const link = <SpeakerLink node={node} />;
  return (
    <div>
      {isAlone && isAnswering(leader) ? <Mark tone="good" word={link} /> : link}
      {phase === "probing" && <MarkLine tone="info" word={t("layer2.probing")} />}
      {yieldingTo === undefined ? null : <p class="muted">{t("layer2.yielding", { node: yieldingTo })}</p>}
    </div>
  );
}

/** Each interface with its MAC; the title has those that do not fit. */
function Interfaces({ leader: { interfaces, mac, macs = [mac] } }: { leader: Layer2Leader }) {
  if (interfaces.length === 0) return <div>–</div>;
  return (
    <>
      {interfaces.map((name, index) => (
        <div class="address clip" title={`${name} ${macs[index] ?? ""}`}>
          {macs[index] ?? ""} <span class="muted">{name}</span>
        </div>
      ))}
    </>
  );
}

/** More are on the Service's page. */
const shownMax = 4;

/** The next backup, and on request the whole order with a reason for each rank, the announcer first. */
function Succession({ row }: { row: Layer2Row }) {
  const { candidates, note } = row;
  const ranked = candidates.filter((one) => one.rank > 0).toSorted((a, b) => a.rank - b.rank);
  const excluded = candidates.filter((one) => one.rank === 0);
  if (row.isAnnouncerUnknown && ranked.length === 0) return <span class="muted">–</span>;
  if (candidates.length === 0) return <span class="muted">{t("layer2.noCandidate")}</span>;
  const [, backup] = ranked;
  const more = ranked.length - 2;
  const all = [...ranked, ...excluded];
  return (
    <details class="candidates">
      <summary>
        {ranked.length === 0
          ? t("layer2.noCandidate")
          : backup === undefined
            ? t("layer2.noBackup")
            : backup.node}
        {more > 0 ? <span class="muted"> +{words.number(more)}</span> : null}
        {excluded.length > 0 ? (
          <span class="muted"> · {t("layer2.excluded", { count: excluded.length })}</span>
        ) : null}
      </summary>
      <ol>
        {all.slice(0, shownMax).map((one) => (
          <li>
            <span class="number">{one.rank === 0 ? "–" : `${one.rank}.`}</span> <strong>{one.node}</strong>{" "}
            <Sentence text={words.reason(one.why)} />
          </li>
        ))}
        {all.length > shownMax ? (
          <li class="muted">{t("policies.more", { count: all.length - shownMax })}</li>
        ) : null}
        {note === undefined ? null : (
          <li>
            <Sentence text={words.reason(note)} />
          </li>
        )}
      </ol>
    </details>
  );
}
