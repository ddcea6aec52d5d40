import type { RulesTable } from "../types.ts";
import { accessReviewRules } from "./access-review.ts";

export const AUTHORIZATION = {
  localSubjectAccessReviews: accessReviewRules("local"),
  selfSubjectAccessReviews: accessReviewRules("self"),
  subjectAccessReviews: accessReviewRules("any"),
} satisfies RulesTable;
