import { describeComparisons } from '../comparison.ts'
import { TRANSACTIONS } from './index.ts'

describeComparisons([{ maelstrom: TRANSACTIONS.maelstrom }])
