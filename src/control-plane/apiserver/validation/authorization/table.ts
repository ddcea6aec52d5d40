import type { RulesTable } from "../types.ts";
import { accessReviewRules } from "./access-review.ts";

export const AUTHORIZATION: RulesTable = {
  "authorization.k8s.io/LocalSubjectAccessReview": accessReviewRules("local"),
  "authorization.k8s.io/SelfSubjectAccessReview": accessReviewRules("self"),
  "authorization.k8s.io/SubjectAccessReview": accessReviewRules("any"),
};
