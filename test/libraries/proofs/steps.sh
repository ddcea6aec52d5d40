node "$(dirname "$0")/greet.mjs" Ada
node "$(dirname "$0")/greet.mjs" Bob
kubectl delete configmap guest --ignore-not-found
kubectl delete greeting guest
