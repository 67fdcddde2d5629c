/** The command `stderr`. */
import type { EndpointId } from '../../protocol/machine.ts'
import type { SetExpr } from '../command-ast.ts'
import { selfContained } from './self-contained-command.ts'

interface Lab {
  nodesOf(set: SetExpr): Promise<readonly EndpointId[]>
  readonly run: {
    readonly cluster: { stderr(id: EndpointId): string }
    readonly driver: { readonly secrets?: { maskAdded(text: string): string } | undefined }
  }
}

export const stderrCommand = selfContained({
  name: 'stderr',
  group: 'look',
  effect: 'look',
  usage: ['stderr S'],
  help: 'what node processes wrote on standard error',
  examples: ['stderr n1'],
  args: [{ kind: 'nodes' }],
  parse: (cursor) => cursor.nodes(),
  async execute({ run: { cluster, driver }, nodesOf }: Lab, nodes) {
    const outputs = (await nodesOf(nodes)).map((id) => {
      const text = cluster.stderr(id).trimEnd()
      return text === '' ? `${id}: nothing` : `${id}:\n${driver.secrets?.maskAdded(text) ?? text}`
    })
    return { status: 'ok', value: outputs.join('\n') }
  },
})
