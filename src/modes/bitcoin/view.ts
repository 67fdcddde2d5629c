/** Shows the tree of blocks, and computes the facts about it that `expect` can test. */
import type { EmittedEvent, Line, ProcessRow, Span, SubjectSpec, Summary, World } from 'splitbrain/protocol'
import { hiddenBlocks, PRICE, SELLER } from './attacks.ts'
import type { Block } from './blocks.ts'
import { node } from './node.ts'
import { ACCOUNTS, coinsOf, sum } from './payments.ts'
import { blockAt, type Disk, heightOf, state, tipOf } from './state.ts'

const COLUMNS = 9
const MAX_BRANCHES = 6
const label = (text: string): string => (text.length > 15 ? `${text.slice(0, 14)}…` : text).padEnd(16)
export const count = (amount: unknown, noun: string): string => `${amount} ${noun}${amount === 1 ? '' : 's'}`

/** The nodes that are up, longest chain first. */
export const byHeight = (world: World) =>
  world
    .all(node)
    .filter(({ up }) => up)
    .sort((a, b) => heightOf(b.disk) - heightOf(a.disk))
export const longest = (world: World): Disk => byHeight(world)[0]?.disk ?? state.disk

/** Returns the published blocks that are not on the longest chain. */
function staleBlocks(world: World): Block[] {
  const { chain } = longest(world)
  const stale = byHeight(world).flatMap(({ disk }) => Object.values(disk.blocks).filter(({ hash, height }) => chain[height] !== hash))
  return [...new Map(stale.map((block) => [block.hash, block])).values()]
}

/** Draws the newest blocks by their miners: a line for each tip, for each attacker's branch, and for the stale blocks. */
export function view(world: World): Line[] {
  const nodes = byHeight(world)
  if (nodes.length === 0) return ['No node is up.']
  const main = longest(world)
  const top = Math.max(heightOf(main), ...nodes.map(({ memory }) => memory.branch.at(-1)?.height ?? 0))
  const heights = Array.from({ length: Math.min(COLUMNS, top + 1) }, (_, index) => Math.max(0, top + 1 - COLUMNS) + index)
  const drawn = new Set<string>()
  const draw = (name: string, style: Span['style'], blocks: readonly Block[]): Line => [
    label(name),
    ...heights.map((height): Span => {
      const block = blocks.find((other) => other.height === height)
      if (block === undefined || drawn.has(block.hash)) return { text: (block === undefined ? '' : '"').padEnd(6), style: 'dim' }
      drawn.add(block.hash)
      return { text: `${block.miner || 'start'}${block.payments.length > 0 ? `+${block.payments.length}` : ''}`.padEnd(6), style }
    }),
  ]
  const tips = [...new Map(nodes.map(({ disk }) => [tipOf(disk).hash, disk]))]
  const chains = tips.slice(0, MAX_BRANCHES).map(([hash, disk], index): Line => {
    const name = nodes.flatMap((other) => (tipOf(other.disk).hash === hash ? [other.id] : [])).join(' ')
    const blocks = heights.filter((height) => height <= heightOf(disk)).map((height) => blockAt(disk, height))
    return blocks.length === 0 ? `${label(name)}far behind, at height ${heightOf(disk)}` : draw(name, index === 0 ? 'good' : 'warn', blocks)
  })
  const attackers = nodes.filter((miner) => hiddenBlocks(miner).length > 0).slice(0, MAX_BRANCHES)
  const branches = attackers.map((miner) => draw(`${miner.id} attacks`, 'bad', hiddenBlocks(miner)))
  const stale = staleBlocks(world).filter(({ hash, height }) => height > top - COLUMNS && !drawn.has(hash))
  return [
    [{ text: label('height') + heights.map((height) => String(height).padEnd(6)).join(''), style: 'strong' }],
    ...chains,
    ...branches,
    ...(stale.length > 0 ? [draw('stale', 'dim', stale)] : []),
    label('balances') + ACCOUNTS.map((owner) => `${owner} ${sum(coinsOf(main.coins, owner))}`).join(' '),
    [{ text: 'n2+3 is a block that n2 mined, with 3 payments; " is the same as above', style: 'dim' }],
  ]
}

export function summary(rows: readonly ProcessRow[]): Summary {
  const up = rows.filter((process) => process.up && process.row.height !== undefined).map(({ row }) => row)
  const heights = up.map(({ height }) => Number(height))
  const height = Math.max(0, ...heights)
  const lag = height - Math.min(height, ...heights)
  // A block that is still on its way puts nodes one or two blocks apart, which is normal.
  return { facts: { height, tips: new Set(up.map(({ tip }) => tip)).size }, ...(lag > 2 && { degraded: `a node is ${lag} blocks behind` }) }
}

function ofNode(world: World, id: string, read: (disk: Disk) => number, account = id): ReturnType<SubjectSpec['read']> {
  if (!world.nodes.includes(id)) return { error: `there is no node ${id}` }
  if (![...ACCOUNTS, ...world.nodes].includes(account))
    return { error: `there is no account ${account}. Use one of ${ACCOUNTS.join(', ')}` }
  const found = world.all(node).find((other) => other.id === id)
  return found === undefined ? null : read(found.disk)
}

export const subjects: Record<string, SubjectSpec> = {
  tips: {
    help: 'how many different tips (newest blocks) the nodes have',
    read: (world) => new Set(byHeight(world).map(({ disk }) => tipOf(disk).hash)).size,
  },
  stale: { help: 'how many published blocks are not on the longest chain', read: (world) => staleBlocks(world).length },
  coins: {
    help: "an account's balance on a node's chain",
    args: ['ACCOUNT', 'NODE'],
    read: (world, owner, id) => ofNode(world, id, (disk) => sum(coinsOf(disk.coins, owner)), owner),
  },
  confirmations: {
    help: "the confirmations of the newest payment to an account on a node's chain",
    args: ['ACCOUNT', 'NODE'],
    read: (world, payee, id) =>
      ofNode(
        world,
        id,
        (disk) => {
          const height = disk.chain.findLastIndex((hash) => disk.blocks[hash]?.payments.some(({ to }) => to === payee))
          return height < 0 ? 0 : disk.chain.length - height
        },
        payee,
      ),
  },
  share: {
    help: "a miner's percentage of the blocks on the longest chain",
    args: ['NODE'],
    read(world, id) {
      const disk = longest(world)
      const own = disk.chain.filter((hash) => disk.blocks[hash]?.miner === id).length
      return ofNode(world, id, () => Math.round((100 * own) / Math.max(1, heightOf(disk))))
    },
  },
}

const ATTACK_STEPS: Record<string, string> = {
  began: `pays ${SELLER} ${PRICE}, and mines a hidden branch without that payment`,
  published: 'publishes its longer branch',
  'gave-up': 'abandons its double spend',
  'needs-coins': 'has no coins. Its double spend begins once it has mined a block',
}

export function describe(event: EmittedEvent): string | null {
  const { type, from, height, payments, confirmations } = event
  if (type === 'mined')
    return `${from} mines block ${height} ${event.isAttack ? 'of its own branch' : `with ${count(payments, 'payment')}`}`
  if (type === 'reorg') return `${from} undid ${count(event.depth, 'block')} for a longer branch`
  if (type === 'undone')
    return `${from} undid a payment of ${event.amount} from ${event.payer} to ${event.payee} after ${count(confirmations, 'confirmation')}`
  if (type === 'rejected') return `${from} rejects block ${height} of ${event.miner}: ${event.why}`
  return type === 'attack' ? `${from} ${ATTACK_STEPS[String(event.step)]}` : null
}
