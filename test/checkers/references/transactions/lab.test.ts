import { describeComparisons } from '../comparison.ts'
import { TRANSACTIONS } from './index.ts'

describeComparisons([{ lab: TRANSACTIONS.lab }])
