/** Collects what happened while a lab ran: stalls, node exits, unexpected outages, verdicts and datagrams dropped by the host. */

import { appIds } from '../application/app-spec.ts'
import { isSupervised } from '../lab/run/application/app-supervisor.ts'
import { stallOf } from '../lab/run/host/stall-log.ts'
import type { Run } from '../lab/run/run.ts'
import type { LabEvent } from '../language/answer-types.ts'
import { withNestedCommands } from '../language/command-ast-queries.ts'
import type { LabRun } from '../language/lab-file/lab-file-types.ts'
import { fatalLineOf } from '../protocol/fatal-line.ts'
import { namedVerdict } from '../report/caveats.ts'
import type { HostLoss, Incident, NamedVerdict, Stall } from '../report/result.ts'
import { excusesBug } from './bug-excuse.ts'

/** Limit on recorded incidents, applied separately to explained and to unexplained ones. */
const MAX_INCIDENTS = 100

export class IncidentCollector {
  readonly stalls: Stall[] = []
  readonly incidents: Incident[] = []
  /** The incidents that are not a crash of the user's application. */
  readonly ofServers = new Set<Incident>()
  /** Called for each incident of `ofServers`. */
  onServerIncident: (incident: Incident) => void = () => {}
  readonly #verdicts = new Map<string, NamedVerdict>()
  /** Number of datagrams that the host dropped, by receiver. */
  readonly #lost = new Map<string, number>()
  readonly #amnesiac: boolean
  readonly #labRun: LabRun
  readonly #nowNs: () => number
  #run: Run | null = null

  /** The clock `nowNs` must not restart at a `reset`, as a run's own clock does. */
  constructor(labRun: LabRun, nowNs: () => number) {
    const steps = labRun.parts.flatMap((part) => (part.kind === 'lab' ? part.steps : []))
    this.#amnesiac = steps
      .flatMap(({ command }) => withNestedCommands(command))
      .some((command) => command.name === 'wipe' && command.amnesiac)
    this.#labRun = labRun
    this.#nowNs = nowNs
  }

  get hostLoss(): readonly HostLoss[] {
    return [...this.#lost].map(([where, datagrams]) => ({ where, datagrams }))
  }

  get verdicts(): readonly NamedVerdict[] {
    return [...this.#verdicts.values()]
  }

  subscribe(lab: { readonly run: Run; on(name: 'event', listener: (event: LabEvent) => void): () => void }): () => void {
    this.#catchUp(lab.run)
    return lab.on('event', (event) => {
      // After a reset, replay the events that the new run emitted before the lab subscribed to it.
      if (lab.run !== this.#run) this.#catchUp(lab.run)
      else this.#onEvent(lab.run, event)
      const { type, ms, name } = event
      if (type === 'check' && hasVerdict(event.verdict)) this.#verdicts.set(String(name), namedVerdict(String(name), event.verdict))
      if (type === 'stall' && typeof ms === 'number') this.stalls.push(stallOf(event, this.#nowNs()))
    })
  }

  #catchUp(run: Run): void {
    this.#run = run
    for (const event of run.events.recent()) this.#onEvent(run, event)
  }

  #onEvent(run: Run, event: LabEvent): void {
    const { type, text = type } = event
    if (type === 'exit') this.#onExit(run, event)
    if (type === 'node') this.#onNodeEvent(run, event)
    if (type === 'host-loss') this.#addHostLoss(String(event.where), Number(event.datagrams))
    if (type === 'finding') this.#addIncident({ kind: 'finding', text, explained: explainFinding(run, this.#labRun) })
  }

  #onNodeEvent(run: Run, event: LabEvent): void {
    const signature = run.mode.driver === undefined ? undefined : fatalLineOf(event)?.signature
    if (signature === undefined || event.text === undefined) return
    const explained = run.injected.damaged.get(String(event.node)) ?? null
    const isKnown = this.incidents.some((known) => known.signature === signature && known.explained === explained)
    if (!isKnown) this.#addIncident({ kind: 'log', text: event.text, signature, explained })
  }

  #onExit(run: Run, event: LabEvent): void {
    const { type, text = type, node, reason } = event
    const signature = fatalLineOf(event)?.signature
    const id = String(node)
    const isApplication = run.mode.driver !== undefined && appIds(run.settings).includes(id)
    const lastFault = isApplication ? run.injected.lastFault : null
    const explained = this.#explainExit(run, id, reason === 'halted')
    this.#addIncident(
      { kind: 'death', text, explained, ...(signature !== undefined && { signature }), ...(lastFault !== null && { lastFault }) },
      isApplication,
    )
  }

  #addHostLoss(where: string, datagrams: number): void {
    this.#lost.set(where, (this.#lost.get(where) ?? 0) + datagrams)
  }

  #addIncident(incident: Omit<Incident, 'time'>, isOfApplication = false): void {
    const sameCategory = this.incidents.filter(({ explained }) => (incident.explained === null) === (explained === null))
    if (sameCategory.length >= MAX_INCIDENTS) return
    const timed = { time: this.#nowNs(), ...incident }
    this.incidents.push(timed)
    if (isOfApplication) return
    this.ofServers.add(timed)
    this.onServerIncident(timed)
  }

  /**
   * Returns the explanation for a node's exit, or null. An injected fault can explain why a node halted itself. A crash of our own
   * nodes needs a deliberately buggy variant, or an older copy of their files.
   */
  #explainExit(run: Run, node: string, halted: boolean): string | null {
    if (excusesBug(run.options, this.#labRun)) return `the bug switched on for this run: ${run.options.bug}`
    if (isSupervised(run, node)) return 'app-restart=always, which restarts the application'
    // A real server has no way to say that it halts on purpose, and an older copy breaks what our own protocols assume of a disk.
    const damage = run.injected.damaged.get(node) ?? null
    if (!halted) return run.mode.driver !== undefined || damage === 'disk restore' ? damage : null
    if (this.#amnesiac) return '"wipe as=amnesiac", which deliberately makes a node forget its votes'
    if (run.options.sync === 'never') return 'sync=never, which acknowledges writes before they are on disk'
    return damage
  }
}

function hasVerdict(verdict: unknown): verdict is Omit<NamedVerdict, 'name'> {
  const verdictValue = typeof verdict === 'object' && verdict !== null && 'verdict' in verdict ? verdict.verdict : null
  return verdictValue === 'valid' || verdictValue === 'invalid' || verdictValue === 'unknown'
}

/** Returns the likely cause of an unexpected outage: a deliberate bug or changed settings, which the health prediction does not model. */
function explainFinding({ options, record }: Run, labRun: LabRun): string | null {
  const changed = record.settingChanges
  if (excusesBug(options, labRun)) return `the bug switched on for this run: ${options.bug}`
  return changed.length === 0 ? null : `the lab set ${changed.map(({ name, value }) => `${name}=${value}`).join(' ')}`
}
