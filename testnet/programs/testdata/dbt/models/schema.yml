version: 2
models:
  - name: customers
    description: One row for each customer.
    config:
      persist_docs: { relation: true, columns: true }
    columns:
      - name: customer_id
        description: The primary key.
        data_tests: [unique, not_null]
  - name: revenue
    columns:
      - name: customer_id
        data_tests:
          - relationships:
              arguments: { to: "ref('customers')", field: customer_id }
