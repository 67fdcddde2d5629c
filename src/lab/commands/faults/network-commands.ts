/** Executes network fault commands such as `partition`: updates the set of link faults, then applies it to the relay at once. */

import type { Fault } from '../../../history/event-types.ts'
import type { LinkExpr, NetworkCommand, SetExpr } from '../../../language/command-ast.ts'
import { clearsLinks } from '../../../language/command-classification.ts'
import type { NetworkPlan } from '../../../network/fault-plan.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import { plural } from '../../../util/plural.ts'
import { type CommandScope, endingHint, rememberLastTargets, resolveNodeGroups } from '../../context/command-context.ts'
import { NETWORK_ADVICE, networkEffect } from '../../exercised/fault-effects.ts'
import { type CommandOutcome, ok } from '../../run/command-outcome.ts'
import type { NetworkChange } from '../../run/network-edits.ts'
import { faultRecord, linkFaultRecord } from './fault-records.ts'
import { type NetworkRepair, recordNetworkFault } from './undo-command.ts'
import { changeOfSides, currentSides, type Sides } from './zone-sides.ts'

export async function executeNetwork(scope: CommandScope, command: NetworkCommand & { readonly text: string }): Promise<CommandOutcome> {
  const { run } = scope
  await run.sceneTracker.sampleCopiesInPartition()
  switch (command.name) {
    case 'partition': {
      const fault = await partition(scope, command.shape)
      return ok(`${fault.text}; ${endingHint(scope, 'heal')}`)
    }
    case 'isolate': {
      const { sides, change } = await resolveSides(scope, [command.nodes], false)
      const ids = sides.flat()
      const isolate = change((plan, [isolated = []]) => plan.isolate(isolated, scope.author))
      await inject(scope, faultRecord('isolate', ids), isolate, healOf(`${ids.join(' ')} | rest clients`))
      rememberLastTargets(scope, ids)
      return ok(`isolated ${ids.join(' ')}; ${endingHint(scope, 'heal')}`)
    }
    case 'cut': {
      const { as, bs, text, change } = await resolveLinkEnds(scope, command.link)
      const cut = change((plan, from, to) => plan.cut(from, to, command.link.oneWay, scope.author))
      await inject(scope, linkFaultRecord('cut', [as, bs], text), cut, healOf(text))
      const stallsBoth = command.link.oneWay && run.mode.faults?.transport === 'tcp'
      return ok(
        `cut ${text}${stallsBoth ? '; TCP stalls in both directions, because it needs acknowledgements' : ''}; ${endingHint(scope, 'heal')}`,
      )
    }
    case 'disconnect': {
      const { as, bs, text, change } = await resolveLinkEnds(scope, command.link)
      if (command.closes) {
        const count = run.network.closeConnections?.(as, bs) ?? 0
        const fault = linkFaultRecord('disconnect', [as, bs], `${text} as=close`)
        run.recordFault(fault)
        if (scope.author === 'person') run.faultWatch.record({ text: fault.text, line: scope.line, advice: NETWORK_ADVICE }, count > 0)
        return ok(`closed ${plural(count, 'connection')} between ${text}`)
      }
      const disconnect = change((plan, from, to) => plan.disconnect(from, to, scope.author))
      await inject(scope, linkFaultRecord('disconnect', [as, bs], text), disconnect, healOf(text))
      return ok(`disconnected ${text}; ${endingHint(scope, 'heal')}`)
    }
    case 'hold': {
      const { as, bs, text, change } = await resolveLinkEnds(scope, command.link)
      const hold = change((plan, from, to) => plan.hold(from, to, command.link.oneWay))
      await inject(scope, linkFaultRecord('hold', [as, bs], text), hold, RELEASE)
      return ok(`holding ${text}; ${endingHint(scope, 'release')}`)
    }
    case 'release': {
      // Release the held datagrams first, to get their count. Updating the link faults would also deliver them, but without counting them.
      const { passed = 0, ...dropped } = await run.network.release()
      repair(scope, (plan) => plan.clearHolds())
      await run.applyNetwork(faultRecord('release'))
      const lost = Object.entries(dropped).map(([why, count]) => `; dropped ${count} (${why})`)
      return ok(`delivered ${passed} held ${run.mode.faults?.transport === 'tcp' ? 'chunks of data' : 'datagrams'}${lost.join('')}`)
    }
    case 'heal':
      return command.link === undefined ? heal(scope) : healLink(scope, command.link)
    case 'link':
      return link(scope, command.change, command.text)
  }
}

const HEAL: NetworkRepair = { name: 'heal', command: 'heal' }
const RELEASE: NetworkRepair = { name: 'release', command: 'release' }
const CLEAR_LINKS: NetworkRepair = { name: 'link', command: 'link clear' }

function healOf(sides: string): NetworkRepair {
  return { name: 'heal', command: `heal ${sides}` }
}

/** `text` names the fault in the lab's result. */
async function inject(
  scope: CommandScope,
  fault: Fault,
  change: NetworkChange,
  repairedBy: NetworkRepair,
  text = fault.text,
): Promise<void> {
  const { run, author, line } = scope
  const edit = run.injected.undoStack.network.apply(change, author === 'person')
  // Chaos draws its links at random, so some of them are idle.
  if (author === 'person') {
    const alone = run.plan.copyWithoutFaults()
    change(alone)
    run.faultWatch.begin({ text, line, advice: NETWORK_ADVICE }, networkEffect(run, alone))
  }
  recordNetworkFault(scope, fault.text, edit, repairedBy)
  await run.applyNetwork(fault)
}

function repair({ run, author }: CommandScope, change: NetworkChange): void {
  run.injected.undoStack.network.apply(change, author === 'person')
}

/** Executes `heal`. When issued by chaos, it removes only chaos's own partitions and blocked links, not the user's. */
async function heal(scope: CommandScope): Promise<CommandOutcome> {
  const { run, author } = scope
  if (author === 'chaos') run.plan.healOwnedBy('chaos')
  else repair(scope, (plan) => plan.heal())
  await run.applyNetwork(faultRecord('heal'))
  if (author === 'chaos') return ok('the links that chaos cut are repaired')
  const left = run.plan.describe()
  return ok(left.length === 0 ? 'all links open' : `no link is cut, but these faults remain: ${left.join('; ')}`)
}

async function healLink(scope: CommandScope, link: LinkExpr): Promise<CommandOutcome> {
  const { run, author } = scope
  const { as, bs, text, change } = await resolveLinkEnds(scope, link)
  if (author === 'chaos') run.plan.healBetween(as, bs, link.oneWay, author)
  else
    repair(
      scope,
      change((plan, from, to) => plan.healBetween(from, to, link.oneWay)),
    )
  await run.applyNetwork(linkFaultRecord('heal', [as, bs], text))
  const left = author === 'chaos' ? [] : run.plan.describe()
  return ok(`healed ${text}${left.length === 0 ? '' : `; these faults remain: ${left.join('; ')}`}`)
}

async function partition(scope: CommandScope, shape: Extract<NetworkCommand, { name: 'partition' }>['shape']): Promise<Fault> {
  const { run } = scope
  if (shape.kind === 'named') {
    const fault = faultRecord('partition', [], shape.topology)
    const nodes = [...run.cluster.ids]
    await inject(scope, fault, (plan) => plan.partitionAs(shape.topology, nodes), HEAL)
    return fault
  }
  const { sides: groups, change } = await resolveSides(scope, shape.groups, true)
  const fault = linkFaultRecord('partition', groups, groups.map((group) => group.join(' ')).join(' | '))
  await inject(
    scope,
    fault,
    change((plan, sides) => plan.partition(sides, scope.author)),
    HEAL,
  )
  rememberLastTargets(scope, groups[0] ?? [])
  return fault
}

async function link(
  scope: CommandScope,
  change: Extract<NetworkCommand, { name: 'link' }>['change'],
  typed: string,
): Promise<CommandOutcome> {
  const { run } = scope
  if (change.kind === 'clear') {
    repair(scope, (plan) => plan.clearLinks())
    await run.applyNetwork(faultRecord('link', [], 'clear'))
    return ok('all link faults cleared')
  }
  const ends = await resolveLinkEnds(scope, change.link)
  const { as, bs, text } = ends
  const fault = linkFaultRecord('link', [as, bs], text)
  const setRules = ends.change((plan, from, to) => plan.link(from, to, change.link.oneWay, change.bend, scope.author))
  if (!clearsLinks(change)) await inject(scope, fault, setRules, CLEAR_LINKS, typed)
  else {
    repair(scope, setRules)
    await run.applyNetwork(fault)
    if (scope.author === 'chaos') return ok(`ended a link fault on ${text}`)
  }
  const { exceededTimeout } = run.health
  return { ...ok(`link fault on ${text}; ${endingHint(scope, 'link clear')}`), ...(exceededTimeout !== null && { note: exceededTimeout }) }
}

interface ResolvedSides {
  readonly sides: Sides
  change(apply: (plan: NetworkPlan, sides: Sides) => void): NetworkChange
}

async function resolveSides(scope: CommandScope, sets: readonly SetExpr[], cover: boolean): Promise<ResolvedSides> {
  const resolved = await resolveNodeGroups(scope, sets, cover)
  for (const id of resolved.groups.flat()) await ensureClient(scope, id)
  return { sides: currentSides(scope.run.plan, resolved), change: (apply) => changeOfSides(resolved, apply) }
}

interface LinkEnds {
  readonly as: readonly EndpointId[]
  readonly bs: readonly EndpointId[]
  readonly text: string
  change(apply: (plan: NetworkPlan, as: readonly EndpointId[], bs: readonly EndpointId[]) => void): NetworkChange
}

async function resolveLinkEnds(scope: CommandScope, link: LinkExpr): Promise<LinkEnds> {
  const { sides, change } = await resolveSides(scope, [link.from, link.to], false)
  const [as = [], bs = []] = sides
  const text = `${as.join(' ')} ${link.oneWay ? '->' : '|'} ${bs.join(' ')}`
  return { as, bs, text, change: (apply) => change((plan, [from = [], to = []]) => apply(plan, from, to)) }
}

async function ensureClient({ run }: CommandScope, id: string): Promise<void> {
  if (/^c\d+$/.test(id)) await run.client(id)
}
