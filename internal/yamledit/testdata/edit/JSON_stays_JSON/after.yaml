{
  "apiVersion": "v1",
  "kind": "ConfigMap",
  "metadata": {
    "name": "a",
    "labels": {"a": "b"}
  },
  "data": {
    "x": "two\nlines",
    "z": "3"
  }
}
