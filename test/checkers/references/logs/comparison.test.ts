import { describeComparisons } from '../comparison.ts'
import { LOGS } from './index.ts'

describeComparisons([LOGS])
