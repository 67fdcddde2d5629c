/** Draws the newest part of the tree of blocks, with each node's tip. */
import type { Observed, Picture, PictureItem, PictureNode, PictureVertex, World } from 'splitbrain/protocol'
import { hiddenBlocks } from './attacks.ts'
import type { Block } from './blocks.ts'
import { node } from './node.ts'
import { type Disk, heightOf, type state, tipOf } from './state.ts'
import { byHeight, count, longest } from './view.ts'

type Miner = Observed<typeof state>
/** A rival block is off the longest chain, but a node still follows it. No node follows a stale one. */
type Standing = 'longest' | 'rival' | 'hidden' | 'stale'
type ShownBlock = Block & { readonly standing: Standing }

/** How many heights of the longest chain are drawn, and how many blocks of a hidden branch. */
const HEIGHTS = 5
const MAX_NAMES = 5

const nameOf = ({ height, miner }: Block): string => (height === 0 ? 'genesis' : `#${height} by ${miner}`)
const colourOf = ({ height, miner }: Block): number | undefined => (height === 0 ? undefined : Number(miner.slice(1)) - 1)
const follows = ({ chain }: Disk, { height, hash }: Block): boolean => chain[height] === hash

export function picture(world: World): Picture {
  const miners = byHeight(world)
  const main = longest(world)
  const blocks = shownBlocks(miners, main)
  return {
    caption: captionOf(miners, main, blocks),
    focus: 'panels',
    nodes: Object.fromEntries(world.all(node).map((miner) => [miner.id, nodeOf(miner)])),
    panels: [{ title: "Blocks, and each miner's tip (▲)", tree: blocks.map((block) => vertexOf(block, miners)) }],
  }
}

/** Returns the longest chain first, and parents before children. A tip is included however far behind it is. */
function shownBlocks(miners: readonly Miner[], main: Disk): ShownBlock[] {
  const shown = new Map<string, ShownBlock>()
  const add = (standing: Standing, blocks: readonly Block[]): void => {
    for (const block of blocks) if (!shown.has(block.hash)) shown.set(block.hash, { ...block, standing })
  }
  const isRecent = ({ height }: Block): boolean => height > heightOf(main) - HEIGHTS
  const recent = (disk: Disk): Block[] => Object.values(disk.blocks).filter(isRecent)
  const followed = miners.flatMap(({ disk }) => [...recent(disk).filter((block) => follows(disk, block)), tipOf(disk)])
  for (const block of followed) add(follows(main, block) ? 'longest' : 'rival', [block])
  for (const { disk } of miners) add('stale', recent(disk))
  for (const miner of miners) add('hidden', hiddenBlocks(miner).filter(isRecent).slice(0, HEIGHTS))
  const rank = (block: Block): number => (isRecent(block) ? Number(!follows(main, block)) : 2)
  return [...shown.values()].sort((a, b) => rank(a) - rank(b) || a.height - b.height)
}

function paymentsOf({ payments }: Block): string[] {
  return payments.length > 1 ? [count(payments.length, 'payment')] : payments.map(({ from, to, amount }) => `${from}→${to} ${amount}`)
}

function vertexOf(block: ShownBlock, miners: readonly Miner[]): PictureVertex {
  const { hash, parent, standing } = block
  const text = [nameOf(block), ...paymentsOf(block)].join('\n')
  const item: PictureItem =
    standing === 'stale' ? { text, style: 'bad' } : { text, colour: colourOf(block), tentative: standing === 'hidden' }
  const ids = miners.filter(({ disk }) => tipOf(disk).hash === hash).map(({ id }) => id)
  const tips = ids.length > MAX_NAMES ? count(ids.length, 'miner') : ids.join(' ')
  return { id: hash, parent, item, note: standing === 'stale' || standing === 'hidden' ? standing : tips && `▲ ${tips}` }
}

function nodeOf({ id, disk, memory }: Miner): PictureNode {
  const tip = tipOf(disk)
  const isAttacker = memory.strategy !== ''
  const pool = memory.pool.length === 0 ? [] : [{ text: `${memory.pool.length} in pool`, tentative: true }]
  return {
    label: isAttacker ? 'attacker' : '',
    style: isAttacker ? 'bad' : undefined,
    holds: [{ text: nameOf(tip), colour: colourOf(tip) }, ...pool],
    commands: { 'Mine a block': `mine ${id}`, 'Mine selfishly': `lie ${id} selfish` },
  }
}

function captionOf(miners: readonly Miner[], main: Disk, blocks: readonly ShownBlock[]): string {
  if (miners.length === 0) return 'No miner is up.'
  const height = heightOf(main)
  const attacker = miners.find((miner) => hiddenBlocks(miner).length > 0)
  if (attacker)
    return `${attacker.id} hides a branch of ${count(hiddenBlocks(attacker).length, 'block')}. The public chain has height ${height}.`
  const rival = blocks.findLast(({ standing }) => standing === 'rival')
  if (rival) return `The chain has forked. One branch has height ${height}, and another ${rival.height}.`
  const stale = blocks.findLast(({ standing }) => standing === 'stale')
  if (stale) return `Block ${nameOf(stale)} is stale: the miners follow ${stale.height < height ? 'a longer' : 'another'} branch.`
  if (height === 0) return 'Every miner starts from the genesis block.'
  const reached = miners.filter(({ disk }) => heightOf(disk) === height).length
  return `${tipOf(main).miner} mined block #${height}. It has reached ${reached} of ${count(miners.length, 'live miner')}.`
}
