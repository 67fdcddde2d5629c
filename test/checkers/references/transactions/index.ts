import type { Catalog, Reference } from '../reference.ts'
import { isolation, withCrowds } from './isolation.ts'
import { interactive, LAB_MODELS, onLists } from './lab.ts'
import { MODELS } from './levels.ts'
import { onTwoNodes } from './maelstrom.ts'
import { constantTotal } from './total.ts'
import type { Kind } from './transaction.ts'

const atEachLevel = (kind: Kind): Reference[] => MODELS.map((model) => isolation(kind, model))

export const TRANSACTIONS: Catalog = {
  file: {
    'list-append': [...atEachLevel('list-append'), withCrowds(isolation('list-append', 'strict-serializable'))],
    'rw-register': atEachLevel('rw-register'),
  },
  lab: {
    ...Object.fromEntries(LAB_MODELS.map((model) => [model, [interactive(model), onLists(model)]])),
    transactions: [...LAB_MODELS.map(interactive), ...LAB_MODELS.map(onLists)],
    total: [constantTotal],
  },
  maelstrom: {
    'txn-list-append': MODELS.map((model) => onTwoNodes('list-append', model)),
    'txn-rw-register': MODELS.map((model) => onTwoNodes('rw-register', model)),
  },
}
