config-version: 2
name: dbt_weir
version: "1.0"
macro-paths: ["macros"]
