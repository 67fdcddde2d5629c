import { describeComparisons } from '../comparison.ts'
import { KEYS } from './index.ts'

describeComparisons([{ ...KEYS, lab: {} }])
