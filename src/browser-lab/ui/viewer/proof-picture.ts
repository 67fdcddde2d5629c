/** Draws the operations that prove a violation: a numbered arrow from each client to the node that answered, and the answer at that node. */
import type { EndpointId } from '../../../protocol/machine.ts'
import type { PictureArrow, PictureItem, PictureRow } from '../../../protocol/public/types.ts'
import type { ProvingOperation } from '../../../report/recording/picture/played-run.ts'
import type { PictureScene } from '../../messages.ts'
import { linkOf, stateOfLink } from '../picture/network.ts'

export interface ProofPicture {
  readonly scene: PictureScene
  /** The clients and nodes of the operations. */
  readonly endpoints: readonly EndpointId[]
}

/** The panel lists the operations, in place of the nodes' data. The nodes' sampled values go, since they may be older than the proof. */
export function proofPicture(scene: PictureScene, proof: readonly ProvingOperation[]): ProofPicture {
  const numbered = proof.map((operation, at) => ({ ...operation, number: at + 1 }))
  const answered = numbered.flatMap(({ node, ...rest }) => (node === null ? [] : { ...rest, node }))
  const arrows = [...Map.groupBy(answered, ({ client, node }) => `${client} ${node}`).values()].flatMap((same): PictureArrow[] => {
    const last = same.at(-1)
    const label = same.map(({ number }) => number).join(', ')
    if (last === undefined) return []
    // An operation on a link that is cut now happened before that cut.
    const earlierStyle = stateOfLink(linkOf(scene, last.client, last.node)) === 'cut' ? 'dim' : 'strong'
    return [{ from: last.client, to: last.node, label, style: last.contradicts ? 'bad' : earlierStyle }]
  })
  const itemOf = (text: string, contradicts: boolean): PictureItem => ({ text, style: contradicts ? 'bad' : undefined })
  const nodes = [...Map.groupBy(answered, ({ node }) => node)].map(([node, own]) => {
    const holds = own.toReversed().map((operation) => itemOf(`${operation.number}: ${outcomeAtNode(operation)}`, operation.contradicts))
    return [node, { holds }] as const
  })
  const rows = numbered.map(
    ({ number, client, node, asked, answered: answer, contradicts }): PictureRow => ({
      label: String(number),
      items: [`${client}: ${asked}`, itemOf(answer, contradicts)],
      note: node === null ? undefined : `from ${node}`,
    }),
  )
  const panels = [{ title: 'The operations of the proof', columns: ['asked', 'answer'], rows }]
  const { ring, tiers, groups, links } = scene.picture ?? {}
  const { key = '', readsFrom } = scene.copies ?? {}
  const copies = readsFrom !== undefined && proof.some((operation) => operation.key === key) ? { key, readsFrom, held: [] } : null
  return {
    scene: { ...scene, copies, picture: { ring, tiers, groups, links, arrows, panels, nodes: Object.fromEntries(nodes) } },
    endpoints: [...new Set(proof.flatMap(({ client, node }) => (node === null ? [client] : [client, node])))],
  }
}

function outcomeAtNode({ key, confirmed, answered }: ProvingOperation): string {
  return confirmed === undefined ? answered : `${key} = ${confirmed}`
}
