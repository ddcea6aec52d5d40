node "$(dirname "$0")/greet.mjs" Ada
node "$(dirname "$0")/greet.mjs" Bob
kubectl delete configmap guest
kubectl delete greeting guest
