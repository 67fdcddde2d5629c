import { describeComparisons } from '../comparison.ts'
import { COORDINATION } from './index.ts'

describeComparisons([COORDINATION])
