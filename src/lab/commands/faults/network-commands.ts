/** Executes network fault commands such as `partition`: updates the set of link faults, then applies it to the relay at once. */

import type { Fault } from '../../../history/event-types.ts'
import type { LinkExpr, NetworkCommand } from '../../../language/command-ast.ts'
import { clearsLinks } from '../../../language/command-classification.ts'
import { plural } from '../../../util/plural.ts'
import { type CommandScope, endingHint, rememberLastTargets, resolveNodeGroups, resolveNodes } from '../../context/command-context.ts'
import { NETWORK_ADVICE, networkEffect } from '../../exercised/fault-effects.ts'
import { type CommandOutcome, ok, Refusal } from '../../run/command-outcome.ts'
import type { NetworkChange } from '../../run/network-edits.ts'
import { faultRecord, linkFaultRecord } from './fault-records.ts'
import { type NetworkRepair, recordNetworkFault } from './undo-command.ts'

export async function executeNetwork(scope: CommandScope, command: NetworkCommand & { readonly text: string }): Promise<CommandOutcome> {
  const { run } = scope
  await run.sceneTracker.sampleCopiesInPartition()
  switch (command.name) {
    case 'partition': {
      const fault = await partition(scope, command.shape)
      return ok(`${fault.text}; ${endingHint(scope, 'heal')}`)
    }
    case 'isolate': {
      const { ids } = await resolveNodes(scope, command.nodes)
      for (const id of ids) await ensureClient(scope, id)
      await inject(scope, faultRecord('isolate', ids), (plan) => plan.isolate(ids, scope.author), healOf(`${ids.join(' ')} | rest clients`))
      rememberLastTargets(scope, ids)
      return ok(`isolated ${ids.join(' ')}; ${endingHint(scope, 'heal')}`)
    }
    case 'cut': {
      const { as, bs, text } = await resolveLinkEnds(scope, command.link)
      await inject(
        scope,
        linkFaultRecord('cut', [as, bs], text),
        (plan) => plan.cut(as, bs, command.link.oneWay, scope.author),
        healOf(text),
      )
      const stallsBoth = command.link.oneWay && run.mode.faults?.transport === 'tcp'
      return ok(
        `cut ${text}${stallsBoth ? '; both directions stall, because TCP needs acknowledgements' : ''}; ${endingHint(scope, 'heal')}`,
      )
    }
    case 'disconnect': {
      const { as, bs, text } = await resolveLinkEnds(scope, command.link)
      if (command.closes) {
        const count = run.network.closeConnections?.(as, bs) ?? 0
        const fault = linkFaultRecord('disconnect', [as, bs], `${text} as=close`)
        run.recordFault(fault)
        if (scope.author === 'person') run.faultWatch.record({ text: fault.text, line: scope.line, advice: NETWORK_ADVICE }, count > 0)
        return ok(`closed ${plural(count, 'connection')} between ${text}`)
      }
      await inject(scope, linkFaultRecord('disconnect', [as, bs], text), (plan) => plan.disconnect(as, bs, scope.author), healOf(text))
      return ok(`disconnected ${text}; ${endingHint(scope, 'heal')}`)
    }
    case 'hold': {
      const { as, bs, text } = await resolveLinkEnds(scope, command.link)
      await inject(scope, linkFaultRecord('hold', [as, bs], text), (plan) => plan.hold(as, bs, command.link.oneWay), RELEASE)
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
  const edit = run.undoStack.network.apply(change, author === 'person')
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
  run.undoStack.network.apply(change, author === 'person')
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
  const { as, bs, text } = await resolveLinkEnds(scope, link)
  if (author === 'chaos') run.plan.healBetween(as, bs, link.oneWay, author)
  else repair(scope, (plan) => plan.healBetween(as, bs, link.oneWay))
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
  const groups = await resolveNodeGroups(scope, shape.groups, true)
  for (const id of groups.flat()) await ensureClient(scope, id)
  const fault = linkFaultRecord('partition', groups, groups.map((group) => group.join(' ')).join(' | '))
  await inject(scope, fault, (plan) => plan.partition(groups, scope.author), HEAL)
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
  const { as, bs, text } = await resolveLinkEnds(scope, change.link)
  const fault = linkFaultRecord('link', [as, bs], text)
  const setRules: NetworkChange = (plan) => plan.link(as, bs, change.link.oneWay, change.bend, scope.author)
  if (!clearsLinks(change)) await inject(scope, fault, setRules, CLEAR_LINKS, typed)
  else {
    repair(scope, setRules)
    await run.applyNetwork(fault)
    if (scope.author === 'chaos') return ok(`ended a link fault on ${text}`)
  }
  const { exceededTimeout } = run.health
  return { ...ok(`link fault on ${text}; ${endingHint(scope, 'link clear')}`), ...(exceededTimeout !== null && { note: exceededTimeout }) }
}

async function resolveLinkEnds(
  scope: CommandScope,
  link: LinkExpr,
): Promise<{ readonly as: readonly string[]; readonly bs: readonly string[]; readonly text: string }> {
  const [as = [], bs = []] = await resolveNodeGroups(scope, [link.from, link.to], false)
  for (const id of [...as, ...bs]) await ensureClient(scope, id)
  if (as.length === 0 || bs.length === 0) throw new Refusal('a link needs a node on both sides')
  return { as, bs, text: `${as.join(' ')} ${link.oneWay ? '->' : '|'} ${bs.join(' ')}` }
}

async function ensureClient({ run }: CommandScope, id: string): Promise<void> {
  if (/^c\d+$/.test(id)) await run.client(id)
}
